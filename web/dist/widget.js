import "./widget-app-754fd82ca1ed.js";
