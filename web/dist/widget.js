import "./widget-app-fa8300000000.js";
