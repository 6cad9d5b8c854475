package markup

import "cmp"

// Omitted returns the types of the blocks and controls that a conversion leaves out, mostly because they need an app.
func Omitted(blocks, attachments []any) (types []string) {
	var c converter
	all := objects(blocks)
	for _, a := range objects(attachments) {
		all = append(all, a.list("blocks")...)
		for _, action := range a.list("actions") {
			if !isWebAddress(action.text("url")) {
				types = append(types, cmp.Or(action.text("type"), "button"))
			}
		}
	}
	for _, b := range all {
		elements := []object{b.object("accessory")}
		switch kind := b.text("type"); kind {
		case "rich_text", "divider":
		case "context", "actions":
			elements = b.list("elements")
		default:
			if c.blocks([]object{b}) == "" {
				types = append(types, kind)
			}
		}
		for _, e := range elements {
			if e != nil && c.element(e) == "" {
				types = append(types, e.text("type"))
			}
		}
	}
	return types
}
