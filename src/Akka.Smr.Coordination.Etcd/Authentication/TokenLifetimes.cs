namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>Decides when tokens expire. Each use renews a token on the node that serves the request. Thread-safe.</summary>
internal sealed class TokenLifetimes(TimeSpan timeToLive, Func<DateTimeOffset> clock)
{
    // The renewed expiry of each token in use. Only tokens with a valid proof enter, at most one per user and second of login.
    private readonly Dictionary<(string User, long Expiry), DateTimeOffset> _renewed = [];
    private DateTimeOffset _nextSweep;

    /// <summary>Returns a new token without a proof.</summary>
    public Token Start(string user) => new(user, (clock() + timeToLive).ToUnixTimeSeconds());

    /// <summary>Returns false if a token has expired. The caller must have checked its proof.</summary>
    public bool TryRenew(Token token)
    {
        var (now, key) = (clock(), (token.User, token.Expiry));
        lock (_renewed)
        {
            if (token.Expiry < now.ToUnixTimeSeconds() && _renewed.GetValueOrDefault(key) < now)
                return false;
            _renewed[key] = now + timeToLive;
            if (now < _nextSweep)
                return true;
            _nextSweep = now + timeToLive;
            foreach (var (other, expiry) in _renewed)
            {
                if (expiry < now)
                    _renewed.Remove(other);
            }

            return true;
        }
    }
}
