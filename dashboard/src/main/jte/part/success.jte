@param String message
<p class="notice good" role="status">${message}</p>
