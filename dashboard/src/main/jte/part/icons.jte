<symbol id="icon-overview" viewbox="0 0 16 16"><path d="M2 2h5v6H2zM9 2h5v3H9zM9 7h5v7H9zM2 10h5v4H2z"></path></symbol>
<symbol id="icon-bucket" viewbox="0 0 16 16"><path d="M2 4c0-2.5 12-2.5 12 0S2 6.5 2 4l1.7 9c.3 1.6 8.3 1.6 8.6 0L14 4"></path></symbol>
<symbol id="icon-shield" viewbox="0 0 16 16"><path d="M8 1.5l5.5 2v4c0 3.5-2.5 5.8-5.5 7-3-1.2-5.5-3.5-5.5-7v-4z"></path></symbol>
<symbol id="icon-insights" viewbox="0 0 16 16"><path d="M2 2v12h12M5.5 11V8M9 11V4M12.5 11V6"></path></symbol>
<symbol id="icon-usage" viewbox="0 0 16 16"><path d="M7 3a5.5 5.5 0 1 0 6 6H7zM9.5 1.5v5h5a5 5 0 0 0-5-5"></path></symbol>
<symbol id="icon-transfer" viewbox="0 0 16 16"><path d="M5 2v11M2 10l3 3 3-3M11 14V3M8 6l3-3 3 3"></path></symbol>
<symbol id="icon-offload" viewbox="0 0 16 16"><path d="M2 10v4h12v-4M8 11V2M5 5l3-3 3 3"></path></symbol>
<symbol id="icon-policy" viewbox="0 0 16 16"><path d="M2 4h6M12 4h2M2 12h2M8 12h6M10 2a2 2 0 1 0 .01 0M6 10a2 2 0 1 0 .01 0"></path></symbol>
<symbol id="icon-cloud" viewbox="0 0 16 16"><path d="M4.5 13a3 3 0 0 1-.5-6 4 4 0 0 1 8 0 3 3 0 0 1-.5 6z"></path></symbol>
<symbol id="icon-activity" viewbox="0 0 16 16"><path d="M1.5 8h3l2-5 3 10 2-5h3"></path></symbol>
<symbol id="icon-node" viewbox="0 0 16 16"><path d="M2 2.5h12v4.5H2zM2 9h12v4.5H2zM4.5 4.75h.1M4.5 11.25h.1"></path></symbol>
<symbol id="icon-site" viewbox="0 0 16 16"><path d="M8 2a6 6 0 1 0 .01 0M2 8h12M8 2c-3.3 3-3.3 9 0 12 3.3-3 3.3-9 0-12"></path></symbol>
<symbol id="icon-alert" viewbox="0 0 16 16"><path d="M2.5 11.5 4 9V6a4 4 0 0 1 8 0v3l1.5 2.5zM6.5 14h3"></path></symbol>
<symbol id="icon-key" viewbox="0 0 16 16"><path d="M5 8a3 3 0 1 0 .01 0M7.2 8.8 13.5 2.5M11.5 4.5l2 2"></path></symbol>
<symbol id="icon-settings" viewbox="0 0 16 16"><path d="M8 1.5l5.6 3.25v6.5L8 14.5l-5.6-3.25v-6.5zM8 6a2 2 0 1 0 .01 0"></path></symbol>
<symbol id="icon-function" viewbox="0 0 16 16"><path d="M9 1.5 3 9h4.5L7 14.5 13 7H8.5z"></path></symbol>
<symbol id="icon-folder" viewbox="0 0 16 16"><path d="M1.5 3h4.5l1.5 2h7v8h-13z"></path></symbol>
<symbol id="icon-file" viewbox="0 0 16 16"><path d="M3.5 1.5h5.5l3.5 3.5v9.5h-9zM9 1.5V5h3.5"></path></symbol>
<symbol id="icon-upload" viewbox="0 0 16 16"><path d="M8 11V2M4.5 5.5 8 2l3.5 3.5M2 11v3h12v-3"></path></symbol>
<symbol id="icon-check" viewbox="0 0 16 16"><path d="M3 8.5l3.5 3.5L13 4.5"></path></symbol>
