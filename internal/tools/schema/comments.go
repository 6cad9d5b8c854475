package schema

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
)

const module = "github.com/klatch-chat/klatch"

// comments finds doc comments, which reflection does not have, in the source.
type comments struct {
	types map[string]map[string]*ast.TypeSpec // by import path and name
}

// comment is what the documents take from a doc comment.
type comment struct {
	description string
	directives  []string
}

func (c *comments) ofType(t reflect.Type) (comment, error) {
	specs, err := c.load(t.PkgPath())
	if spec := specs[declaredName(t)]; spec != nil {
		return parseComment(spec.Name.Name, spec.Doc), nil
	}
	return comment{}, err
}

func (c *comments) ofField(t reflect.Type, name string) (comment, error) {
	specs, err := c.load(t.PkgPath())
	for _, f := range fieldsOf(specs, ast.NewIdent(declaredName(t))) {
		for _, ident := range f.Names {
			if ident.Name == name {
				return parseComment(name, f.Doc, f.Comment), nil
			}
		}
	}
	return comment{}, err
}

// declaredName returns a type's name without type arguments.
func declaredName(t reflect.Type) string {
	name, _, _ := strings.Cut(t.Name(), "[")
	return name
}

// fieldsOf follows declarations such as type userList list[User] to a struct of the same package.
func fieldsOf(specs map[string]*ast.TypeSpec, expr ast.Expr) []*ast.Field {
	switch expr := expr.(type) {
	case *ast.StructType:
		return expr.Fields.List
	case *ast.IndexExpr:
		return fieldsOf(specs, expr.X)
	case *ast.Ident:
		if spec := specs[expr.Name]; spec != nil {
			return fieldsOf(specs, spec.Type)
		}
	}
	return nil
}

// load returns the types that a package of this module declares.
func (c *comments) load(path string) (map[string]*ast.TypeSpec, error) {
	dir, ours := strings.CutPrefix(path, module)
	if specs, ok := c.types[path]; ok || !ours {
		return specs, nil
	}
	dir, err := inRepository(dir)
	if err != nil {
		return nil, err
	}
	files, err := filepath.Glob(filepath.Join(dir, "*.go"))
	if err != nil {
		return nil, err
	}
	specs := map[string]*ast.TypeSpec{}
	for _, name := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return nil, fmt.Errorf("read doc comments: %w", err)
		}
		addTypes(specs, file)
	}
	if c.types == nil {
		c.types = map[string]map[string]*ast.TypeSpec{}
	}
	c.types[path] = specs
	return specs, nil
}

func addTypes(specs map[string]*ast.TypeSpec, file *ast.File) {
	for _, decl := range file.Decls {
		decl, ok := decl.(*ast.GenDecl)
		if !ok || decl.Tok != token.TYPE {
			continue
		}
		for _, spec := range decl.Specs {
			spec := spec.(*ast.TypeSpec)
			if !decl.Lparen.IsValid() {
				spec.Doc = decl.Doc
			}
			specs[spec.Name.Name] = spec
		}
	}
}

var (
	leadingVerb = regexp.MustCompile(`^(is|are|describes|says that|reports that) `)
	goNil       = regexp.MustCompile(`\bnil\b`)
)

// parseComment reads the comments of a type or field: "User is an account." describes "An account".
func parseComment(name string, groups ...*ast.CommentGroup) (c comment) {
	for _, group := range groups {
		if group == nil {
			continue
		}
		for _, line := range group.List {
			if directive, ok := strings.CutPrefix(line.Text, "//schema:"); ok {
				c.directives = append(c.directives, strings.Split(directive, ",")...)
			}
		}
		paragraph, _, _ := strings.Cut(group.Text(), "\n\n")
		text := strings.Join(strings.Fields(paragraph), " ")
		if rest, ok := strings.CutPrefix(text, name+" "); ok {
			text = leadingVerb.ReplaceAllString(rest, "")
		}
		if c.description == "" {
			c.description = Capitalize(goNil.ReplaceAllString(strings.TrimSuffix(text, "."), "null"))
		}
	}
	return c
}

// Capitalize returns a text with its first ASCII letter in upper case.
func Capitalize(text string) string {
	if text == "" || text[0] < 'a' || text[0] > 'z' {
		return text
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// inRepository returns the absolute form of a path that is relative to the root of the module.
func inRepository(path string) (string, error) {
	dir, err := os.Getwd()
	for err == nil {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return filepath.Join(dir, filepath.FromSlash(path)), nil
		}
		if dir == filepath.Dir(dir) {
			return "", fmt.Errorf("find %s: the working directory is not in the module", path)
		}
		dir = filepath.Dir(dir)
	}
	return "", err
}
