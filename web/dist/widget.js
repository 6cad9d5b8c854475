import "./widget-app-a464bf9cefee.js";
