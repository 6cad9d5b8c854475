package main

import (
	"cmp"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

func load(dir string, mode packages.LoadMode, patterns ...string) ([]*packages.Package, error) {
	all, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedTypes | mode}, patterns...)
	for _, p := range all {
		if len(p.Errors) > 0 {
			return nil, p.Errors[0]
		}
	}
	return all, err
}

// list returns a sorted line for each exported name, field and method of the public packages in dir.
func list(dir string) ([]string, error) {
	all, err := load(dir, 0, "./...")
	if err != nil {
		return nil, err
	}
	var public []*types.Package
	for _, p := range all {
		if p.Name != "main" && !isInternal(p.Types) && !strings.Contains(p.PkgPath, "/node_modules/") { // some npm packages have Go files
			public = append(public, p.Types)
		}
	}
	return describe(public), nil
}

func isInternal(p *types.Package) bool { return strings.Contains(p.Path()+"/", "/internal/") }

func shortPath(p *types.Package) string {
	if p.Path() == module {
		return p.Name()
	}
	return strings.TrimPrefix(p.Path(), module+"/")
}

func exported(p *types.Package) (list []types.Object) {
	for _, name := range p.Scope().Names() {
		if o := p.Scope().Lookup(name); o.Exported() {
			list = append(list, o)
		}
	}
	return list
}

// lister collects the lines of an API.
type lister struct {
	lines   []string
	aliases map[string]string // the public name of each internal type that has one
}

func describe(public []*types.Package) []string {
	l := lister{aliases: map[string]string{}}
	for _, p := range public {
		for _, o := range exported(p) {
			if t, ok := types.Unalias(o.Type()).(*types.Named); ok && o.Type() != t && isInternal(t.Obj().Pkg()) {
				if _, isType := o.(*types.TypeName); isType {
					l.aliases[shortPath(t.Obj().Pkg())+"."+t.Obj().Name()] = shortPath(p) + "." + o.Name()
				}
			}
		}
	}
	for _, p := range public {
		for _, o := range exported(p) {
			switch name := shortPath(p) + "." + o.Name(); o := o.(type) {
			case *types.Const:
				l.add(name, "const "+l.text(o.Type())+" = "+o.Val().String())
			case *types.Var:
				l.add(name, "var "+l.text(o.Type()))
			case *types.TypeName:
				l.addType(name, types.Unalias(o.Type()))
				if target := l.text(types.Unalias(o.Type())); o.IsAlias() && !strings.HasPrefix(target, name) {
					l.add(name, "alias "+target)
				}
			default:
				l.add(name, l.text(o.Type()))
			}
		}
	}
	slices.Sort(l.lines)
	return slices.Compact(l.lines)
}

func (l *lister) add(name, description string) { l.lines = append(l.lines, name+" "+description) }

// addType describes a type so that each compatible change only adds lines. An interface is one line with
// all its methods, because another one breaks its implementations.
func (l *lister) addType(name string, t types.Type) {
	switch u := t.Underlying().(type) {
	case *types.Struct:
		if l.add(name, "struct"); types.Comparable(t) {
			l.add(name, "struct comparable")
		}
		l.addFields(name, u)
	case *types.Interface:
		var methods []string
		for m := range u.Methods() {
			methods = append(methods, m.Name())
		}
		l.add(name, "interface{"+strings.Join(methods, ", ")+"}")
	default:
		l.add(name, "type "+l.text(u))
	}
	ofValue := types.NewMethodSet(t)
	for kind, set := range map[string]*types.MethodSet{"": ofValue, "pointer ": types.NewMethodSet(types.NewPointer(t))} {
		for m := range set.Methods() {
			if o := m.Obj(); o.Exported() && (kind == "" || ofValue.Lookup(o.Pkg(), o.Name()) == nil) {
				l.add(name+"."+o.Name(), kind+l.text(m.Type()))
			}
		}
	}
}

func (l *lister) addFields(name string, s *types.Struct) {
	for f := range s.Fields() {
		inner, isStruct := f.Type().Underlying().(*types.Struct)
		switch {
		case f.Exported() && f.Embedded():
			l.add(name+"."+f.Name(), "embedded "+l.text(f.Type()))
		case f.Exported():
			l.add(name+"."+f.Name(), "field "+l.text(f.Type()))
		case f.Embedded() && isStruct:
			l.addFields(name, inner)
		}
	}
}

var (
	qualifiedName = regexp.MustCompile(`[\w/]+\.\w+`)
	parameterName = regexp.MustCompile(`(\(|, )[\w#~]+ `) // the compiler names some results #rv1 or ~r0
	singleResult  = regexp.MustCompile(`\) \(([^(),]*)\)`)
)

// text writes a type with the public names of its parts, and without the names of parameters.
func (l *lister) text(t types.Type) string {
	s := qualifiedName.ReplaceAllStringFunc(types.TypeString(t, shortPath), func(name string) string { return cmp.Or(l.aliases[name], name) })
	s = parameterName.ReplaceAllStringFunc(s, func(start string) string {
		if strings.HasSuffix(start, "(chan ") || strings.HasSuffix(start, " chan ") {
			return start
		}
		return parameterName.ReplaceAllString(start, "$1")
	})
	return singleResult.ReplaceAllString(s, ") $1")
}
