using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Akka.Shared.Listeners;
using Akka.Smr.Coordination.Etcd.Errors;
using Akka.Smr.Coordination.Etcd.Settings;
using Grpc.Core;

namespace Akka.Smr.Coordination.Etcd.Authentication;

/// <summary>
/// Authenticates users and validates their tokens. A token carries the user's name and an expiry time, signed with a key that is derived
/// from the password. So every node with the same users accepts it, and changing the password invalidates it. Each use renews the token on
/// the node that serves the request.
/// </summary>
internal sealed class Users : IDisposable
{
    private readonly Passwords _passwords;
    private readonly TimeSpan _timeToLive;
    private readonly Func<DateTimeOffset> _now;

    // The renewed expiry of each token in use. Only tokens with a valid signature enter, at most one per user and second of login.
    private readonly Dictionary<string, DateTimeOffset> _renewed = new(StringComparer.Ordinal);
    private DateTimeOffset _nextSweep;

    private Users(EtcdSettings settings, Func<DateTimeOffset> now)
    {
        _passwords = new Passwords(settings);
        (_timeToLive, _now) = (settings.TokenTimeToLive, now);
    }

    /// <summary>Creates the configured users. Returns null if there are none, which disables authentication.</summary>
    public static Users? Of(EtcdSettings settings, Func<DateTimeOffset> now) => settings.Users.Count > 0 ? new Users(settings, now) : null;

    /// <summary>Issues a token. Throws <see cref="RpcException"/> if the name or password is wrong.</summary>
    public async Task<string> Authenticate(string name, string password, CancellationToken cancellationToken)
    {
        if (name.Length == 0)
            throw new RpcException(EtcdError.UserEmpty);
        return await _passwords.IsCorrect(name, password, cancellationToken).ConfigureAwait(false)
            ? TokenOf(name, _now() + _timeToLive, _passwords.Keys[name])
            : throw new RpcException(EtcdError.AuthenticationFailed);
    }

    /// <summary>Throws <see cref="RpcException"/> unless the token is valid for a user and has not expired.</summary>
    public void ValidateToken(string? token)
    {
        if (string.IsNullOrEmpty(token))
            throw new RpcException(EtcdError.UserEmpty);
        var parts = token.Split('.');
        if (parts.Length != 3 || !Base64Url.IsValid(parts[0])
            || !long.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var expiry)
            || expiry > DateTimeOffset.MaxValue.ToUnixTimeSeconds())
            throw new RpcException(EtcdError.InvalidToken);
        var name = Encoding.UTF8.GetString(Base64Url.DecodeFromChars(parts[0]));
        if (!_passwords.Keys.TryGetValue(name, out var key)
            || !CryptographicOperations.FixedTimeEquals(
                Encoding.UTF8.GetBytes(token), Encoding.UTF8.GetBytes(TokenOf(name, DateTimeOffset.FromUnixTimeSeconds(expiry), key))))
            throw new RpcException(EtcdError.InvalidToken);
        if (!TryRenew(token, expiry))
            throw new RpcException(EtcdError.InvalidToken);
    }

    public void Dispose() => _passwords.Dispose();

    private bool TryRenew(string token, long signedExpiry)
    {
        var now = _now();
        lock (_renewed)
        {
            if (signedExpiry < now.ToUnixTimeSeconds() && _renewed.GetValueOrDefault(token) < now)
                return false;
            _renewed[token] = now + _timeToLive;
            if (now < _nextSweep)
                return true;
            _nextSweep = now + _timeToLive;
            foreach (var (other, expiry) in _renewed)
            {
                if (expiry < now)
                    _renewed.Remove(other);
            }

            return true;
        }
    }

    private static string TokenOf(string name, DateTimeOffset expiry, byte[] key)
    {
        var claim = string.Create(
            CultureInfo.InvariantCulture, $"{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(name))}.{expiry.ToUnixTimeSeconds()}");
        return $"{claim}.{Base64Url.EncodeToString(HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(claim)))}";
    }
}
