using System.Security.Cryptography;
using Akka.Smr.Byzantine.Chain;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Clients;

/// <summary>Gives each command in flight a session of its own, because a proposer may reorder commands.</summary>
internal sealed class SessionPool
{
    private readonly Stack<Wire.Request> _idle = [];

    /// <summary>Returns an id that no validator can predict, so that none can prepare a reply.</summary>
    public static (ByteString Id, long Sequence) New() => (WireCodec.Wrap(RandomNumberGenerator.GetBytes(Limits.SessionIdBytes)), 1);

    /// <summary>Returns a session that outlives a request with this expiry.</summary>
    public (ByteString Id, long Sequence) Take(long expires)
    {
        if (_idle.TryPop(out var last) && expires - last.Expires < Limits.RequestLifetime.Ticks)
            return (last.Session, last.Sequence + 1);
        _idle.Clear();
        return New();
    }

    /// <summary>Frees the session of a command whose outcome the session has recorded.</summary>
    public void Return(Wire.Request command) => _idle.Push(new Wire.Request(command) { Body = ByteString.Empty });
}
