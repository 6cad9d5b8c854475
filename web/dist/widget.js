import "./widget-app-7d2491939f06.js";
