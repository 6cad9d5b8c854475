import "./widget-app-316302fb2d30.js";
