using Akka.Actor;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Storage;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Ledger.Verification;
using Google.Protobuf;

namespace Akka.Smr.Byzantine.Validators;

/// <summary>The part of a validator that a package supplies, such as the ledger's.</summary>
internal interface IValidatorApplication
{
    /// <summary>A problem of the application that does not stop the validator; null if there is none.</summary>
    string? Warning { get; }

    /// <summary>Returns why a client's message must not run, or null. A command runs only if a quorum has no objection.</summary>
    string? RefusalOf(object message);

    /// <summary>Answers a request that a client has sent to this validator alone. The bytes may be malformed.</summary>
    Task<ByteString> Answer(ByteString request);
}

/// <summary>Passes clients' direct calls to the application, a few of each client at a time. Clients repeat the others.</summary>
internal sealed class DirectService(ValidatorContext context, IActorRef self)
{
    private const int MaxCallsPerClient = 64;

    private readonly Dictionary<VerifyingKey, HashSet<ByteString>> _running = [];

    public void OnCall(ILink link, Wire.DirectMessage call)
    {
        if (context.Setup.Application is not { } application || call.CalculateSize() > Limits.RequestBytes
            || !context.Membership.Roster.Clients.Contains(link.Peer))
            return;
        var running = _running.TryGetValue(link.Peer, out var known) ? known : _running[link.Peer] = [];
        if (running.Count < MaxCallsPerClient && running.Add(call.Id))
            _ = Run();

        async Task Run()
        {
            var answer = application.Answer(call.Body);
            await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            self.Tell(new Continuation(() => Finish(answer)), ActorRefs.NoSender);
        }

        void Finish(Task<ByteString> answer)
        {
            running.Remove(call.Id);
            if (answer.IsCompletedSuccessfully)
                link.Send(new Wire.Frame { Answer = new Wire.DirectMessage { Id = call.Id, Body = answer.Result } });
        }
    }
}
