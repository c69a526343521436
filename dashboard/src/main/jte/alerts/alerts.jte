@import io.spillway.admin.AlertChannelAnswer
@import io.spillway.admin.StatusAnswer
@import io.spillway.dashboard.Remedies
@import io.spillway.dashboard.Visit
@import io.spillway.dashboard.Words
@param Visit visit
@param StatusAnswer status
@param AlertChannelAnswer[] channels
@template.layout(visit = visit, title = "Alerts", command = "spillway alert list", content = @`
<div class="title"><h1>Alerts</h1><div class="deeds"><button data-dialog="webhook">Add webhook</button><button class="main" data-dialog="email">Add e-mail</button></div></div>
<div class="answer" id="answer" aria-live="polite"></div>
<div id="now" hx-get="/alerts?refresh" hx-trigger="news, every 5s, htmx:afterSwap from:#answer" hx-select="#now" hx-swap="outerHTML">
<section>
<h2>Active alarms</h2>
@if(status.alarms().isEmpty())
<p><span class="badge good">None</span> Nothing needs attention.</p>
@else
@template.part.alarms(alarms = status.alarms())
@endif
</section>
<section>
@if(channels.length == 0)
<div class="empty">@template.part.icon(name = "alert")<h2>Nobody is notified yet</h2><p>Add an e-mail or webhook channel. It gets one message when an alarm starts, and one when it is resolved.</p></div>
@else
<h2>Channels</h2>
<table class="stack deliveries" data-plain>
<thead><tr><th scope="col">Name</th><th scope="col">Destination</th><th scope="col">State</th><th scope="col"><span class="unseen">Actions</span></th></tr></thead>
<tbody>
@for(var channel : channels)
<tr><td class="key">${channel.name()}</td><td class="key" data-name="Destination">${channel.destination()}</td>
<td class="key" data-name="State">@if(!channel.problem().isEmpty())<span class="badge bad">Failing</span><br><small>${Remedies.forPage(channel.problem())}</small>@elseif(channel.deliveries().isEmpty())<span class="badge">Untested</span>@else<span class="badge good">Working</span>@endif</td>
<td class="n">@if(visit.hasRole("operator"))<button hx-post="/alerts/${channel.name()}/test" hx-target="#answer">Test<span class="unseen"> ${channel.name()}</span></button> <button class="danger" hx-post="/alerts/${channel.name()}/remove" hx-target="#answer" hx-confirm="Remove ${channel.name()}? It will get no more alerts.">Remove<span class="unseen"> ${channel.name()}</span></button>@endif</td></tr>
@endfor
</tbody>
</table>
@endif
</section>
@if(!AlertChannelAnswer.history(channels).isEmpty())
<section>
<h2>Recent deliveries</h2>
<table class="stack deliveries" data-plain>
<thead><tr><th scope="col">Time</th><th scope="col">Channel</th><th scope="col">Message</th><th scope="col">Result</th></tr></thead>
<tbody>
@for(var sent : AlertChannelAnswer.history(channels))
<tr><td>@template.part.time(at = sent.time())</td><td data-name="Channel">${sent.channel()}</td><td class="key" data-name="Message">${sent.subject()}</td><td class="key" data-name="Result">@if(sent.error().isEmpty())<span class="badge good">Delivered</span>@else<span class="badge bad">Failed</span> <small>${Remedies.forPage(sent.error())}</small>@endif</td></tr>
@endfor
</tbody>
</table>
</section>
@endif
</div>
@template.part.operatorDialog(visit = visit, id = "email", title = "E-mail channel", action = "/alerts", label = "Save e-mail channel", content = @`
<label class="full">Name <input name="name" required placeholder="on-call"></label>
<label>SMTP server <input name="server" required placeholder="smtp.example.com:587"></label>
<label>Encryption <select name="scheme"><option value="smtp">STARTTLS</option><option value="smtps">TLS</option><option value="smtp+plain">None</option></select></label>
<label>From <input name="from" type="email" required></label>
<label>To <input name="to" type="email" multiple required placeholder="Separate with commas"></label>
<label>User <input name="user" autocomplete="off" placeholder="Optional"></label>
<label>Password <input name="password" type="password" autocomplete="new-password"></label>
<label class="check"><input type="checkbox" name="inside" value="yes"> Allow a private or loopback address</label>
`)
@template.part.operatorDialog(visit = visit, id = "webhook", title = "Slack-compatible webhook", action = "/alerts", label = "Save webhook", content = @`
<label class="full">Name <input name="name" required placeholder="chat"></label>
<label class="full">Incoming webhook URL <input name="url" type="url" required autocomplete="off"><small>Stored encrypted. Only its host is shown again.</small></label>
<label class="check"><input type="checkbox" name="inside" value="yes"> Allow a private or loopback address</label>
`)
`)
