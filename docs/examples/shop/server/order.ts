/** The `data` of an order's room. Only the backend can change it. */
export interface Order {
  id: number;
  price: string;
  status: "Paid" | "Shipped";
}
