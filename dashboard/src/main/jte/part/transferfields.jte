<label>Bucket <input name="bucket" required autocomplete="off" placeholder="archive"></label>
<label>Prefix <input name="prefix" autocomplete="off" placeholder="none"></label>
<label>Rate limit per second <input name="rate" autocomplete="off" placeholder="none, or 50MB"></label>
