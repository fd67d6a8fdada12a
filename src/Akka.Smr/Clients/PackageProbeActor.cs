using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Remote;
using Akka.Smr.Runtime;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Clients;

/// <summary>
/// Finds out whether another node can load the plugin's exceptions, and then completes the failures that were meant for that node. Every
/// actor returns the id of an <see cref="Identify"/>, so the probe is three of those, of which the second has an exception as its id. A
/// connection cannot lose only that one. The node need not have started the plugin.
/// </summary>
/// <param name="hasPackage">The results. Each is kept until a connection to its node ends, because a restart can change it.</param>
internal sealed class PackageProbeActor(ConcurrentDictionary<Address, bool> hasPackage) : TimerActor
{
    private const string First = "first";
    private const string Last = "last";
    private const int MaxWaiting = 4096;

    // A node in untrusted mode never answers.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(3);

    // A node without the package logs this text.
    private static readonly Status.Failure Sample = new(
        new SmrCommandFailedException("Akka.Smr tests whether this node has its package. No action is needed.", index: 0));

    private readonly Dictionary<Address, List<FailureReply>> _waiting = [];

    // The nodes that have answered the first message of a probe, and no other yet.
    private readonly HashSet<Address> _answering = [];

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(DisassociatedEvent));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case FailureReply reply:
                OnFailure(reply);
                break;
            case ActorIdentity { Subject.Path.Address: { } node } answer:
                OnAnswer(node, answer.MessageId);
                break;
            case Unanswered unanswered:
                Complete(unanswered.Node, hasIt: true);
                break;
            case DisassociatedEvent ended:
                hasPackage.TryRemove(ended.RemoteAddress, out _);
                _answering.Remove(ended.RemoteAddress);
                break;
        }
    }

    private static void Complete(FailureReply reply, bool hasIt)
    {
        if (!hasIt || !reply.WasSent)
            reply.Send(hasIt);
    }

    private void OnFailure(FailureReply reply)
    {
        if (hasPackage.TryGetValue(reply.Node, out var hasIt))
        {
            Complete(reply, hasIt);
        }
        else if (_waiting.TryAdd(reply.Node, [reply]))
        {
            var guardian = Context.ActorSelection(new RootActorPath(reply.Node) / "user");
            foreach (var id in (object[])[First, Sample, Last])
                guardian.Tell(new Identify(id), Self);
            Timers.StartSingleTimer(reply.Node, new Unanswered(reply.Node), MaxWait);
        }
        else if (_waiting[reply.Node].Count < MaxWaiting)
        {
            _waiting[reply.Node].Add(reply);
        }
        else
        {
            Complete(reply, hasIt: true);
        }
    }

    private void OnAnswer(Address node, object id)
    {
        if (id is First)
        {
            _answering.Add(node);
        }
        else if (_answering.Remove(node))
        {
            var hasIt = id is not Last;
            hasPackage[node] = hasIt;
            Complete(node, hasIt);
        }
    }

    private void Complete(Address node, bool hasIt)
    {
        Timers.Cancel(node);
        if (_waiting.Remove(node, out var replies))
            replies.ForEach(reply => Complete(reply, hasIt));
    }

    private sealed record Unanswered(Address Node) : ILocalMessage;
}
