using Akka.Smr.Byzantine;
using Akka.Smr.Byzantine.Validators;
using Akka.Smr.Ledger.Protos;
using Google.Protobuf;

namespace Akka.Smr.Ledger.Byzantine;

/// <summary>Connects a validator with the ledger member that runs beside it.</summary>
internal sealed class LedgerApplication(LedgerSettings settings) : IValidatorApplication
{
    private volatile LedgerMember? _member;

    public string? Warning => _member?.Warning;

    public void Start(Validator validator, ByzantineClient client)
    {
        var transport = new ValidatorTransport(client, validator);
        _member = LedgerMember.Start(client.System, transport, settings);
        ReplicatedLedgers.Get(client.System).Add(new LedgerClient(client.System, transport));
    }

    // No key signs such a policy, so any client could otherwise found the ledger with keys of its own, or end its origin.
    public string? RefusalOf(object message) => message switch
    {
        SetPolicy { OriginToEnd.Length: > 0 } proposed when proposed.OriginToEnd != settings.OriginToEnd =>
            $"The validators do not agree to end the origin. Set {nameof(LedgerSettings.OriginToEnd)} on a quorum of them.",
        SetPolicy proposed when proposed.Policy != settings.Policy.Text =>
            "The validators have another policy. Start all members of a new ledger or origin with the same one.",
        _ => null,
    };

    public async Task<ByteString> Answer(ByteString request)
    {
        var reply = _member is { } member
            ? (EndorseReply)await member.Endorse(EndorseRequest.Parser.ParseFrom(request)).ConfigureAwait(false)
            : new EndorseReply { Failure = "It is starting." };
        return reply.ToByteString();
    }
}
