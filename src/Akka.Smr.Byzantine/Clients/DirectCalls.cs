using Akka.Actor;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Ledger.Verification;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Clients;

/// <summary>A request to one validator. It must be idempotent, and its caller must verify the answer.</summary>
internal sealed record DirectCall(string Validator, ByteString Body, TaskCompletionSource<ByteString> Answer)
    : INoSerializationVerificationNeeded;

/// <summary>Repeats direct calls until they are answered or cancelled.</summary>
internal sealed class DirectCalls(INetwork network)
{
    private readonly OrderedDictionary<ByteString, (DirectCall Call, VerifyingKey To)> _calls = [];

    public int Count => _calls.Count;

    public void Begin(DirectCall call, Membership membership)
    {
        if (membership.Validators.Find(key => key.Name == call.Validator) is not { } to)
        {
            call.Answer.TrySetException(new InvalidOperationException($"The roster has no validator {PeerText.Of(call.Validator)}."));
            return;
        }

        var id = SessionPool.New().Id;
        _calls.Add(id, (call, to));
        Send(id, call, to);
    }

    public void OnAnswer(VerifyingKey validator, Wire.DirectMessage answer)
    {
        if (_calls.TryGetValue(answer.Id, out var known) && known.To.Equals(validator) && _calls.Remove(answer.Id))
            known.Call.Answer.TrySetResult(answer.Body);
    }

    public void Retry()
    {
        foreach (var (id, (call, to)) in _calls.ToList())
        {
            if (call.Answer.Task.IsCompleted)
                _calls.Remove(id);
            else
                Send(id, call, to);
        }
    }

    private void Send(ByteString id, DirectCall call, VerifyingKey to) =>
        network.Send(to, new Wire.Frame { Call = new Wire.DirectMessage { Id = id, Body = call.Body } });
}
