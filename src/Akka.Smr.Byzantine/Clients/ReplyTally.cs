using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Ledger.Verification;
using Akka.Smr.Protocol.Messages;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Clients;

/// <summary>Collects each validator's latest reply to one request, until f + 1 agree and so include an honest one.</summary>
internal sealed class ReplyTally
{
    private readonly Dictionary<VerifyingKey, Wire.Reply> _replies = [];

    public bool IsEmpty => _replies.Count == 0;

    public void Add(VerifyingKey validator, Wire.Reply reply) => _replies[validator] = reply;

    public bool Has(VerifyingKey validator) => _replies.ContainsKey(validator);

    public Wire.Reply? Agreed(Membership membership) => Find(membership, static reply => reply.Payload)?.Value;

    /// <summary>Returns a failure on whose kind enough validators agree. The text of an exception can differ among honest ones.</summary>
    public Wire.Reply? AgreedFailure(Membership membership)
    {
        if (Find(membership, static _ => ByteString.Empty) is not (var validator, { Kind: not (uint)ReplyKind.Done } reply))
            return null;
        var text = $"According to {validator.Name} alone: {PeerText.Of(reply.Payload.ToStringUtf8())}";
        return new Wire.Reply(reply) { Payload = ByteString.CopyFromUtf8(text) };
    }

    private KeyValuePair<VerifyingKey, Wire.Reply>? Find(Membership membership, Func<Wire.Reply, ByteString> compared) => _replies
        .Where(one => membership.Validators.Contains(one.Key)).GroupBy(one => (one.Value.Kind, one.Value.Index, compared(one.Value)))
        .FirstOrDefault(same => same.Count() > membership.Faulty)?.First();
}
