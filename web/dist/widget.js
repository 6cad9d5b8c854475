import "./widget-app-e2024c2226c4.js";
