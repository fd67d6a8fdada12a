using Akka.Actor;
using Akka.Smr.Aggregates.Protocol.Transactions;
using Akka.Smr.Clients;
using Akka.Smr.Runtime.Timers;

namespace Akka.Smr.Aggregates.Regions.Transactions;

/// <summary>Does work for a node that lacks a region or cannot reach it: compares a restored region, or resolves a lock.</summary>
internal sealed class AuditActor : TimerActor
{
    private const string Name = "smr-audits";

    private readonly Dictionary<long, AskNode> _pending = [];
    private long _lastNumber;

    public static IActorRef Start(ExtendedActorSystem system) => system.SystemActorOf(Props.Create<AuditActor>(), Name);

    public static string PathAt(string address) => $"{address}/system/{Name}";

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case AskNode ask:
                // The time keeps a reply to an earlier run of this node from matching.
                _lastNumber = Math.Max(_lastNumber + 1, Context.System.Scheduler.Now.UtcTicks);
                _pending[_lastNumber] = ask;
                Timers.StartSingleTimer(ask, new Overdue(_lastNumber), ask.Patience);
                Context.ActorSelection(PathAt(ask.Address))
                    .Tell(new AuditRequest(_lastNumber, ask.Region) { LostShards = ask.LostShards }, Self);
                break;
            case AuditRequest request:
                _ = Serve(Context.System, request, Sender);
                break;
            case ResolveLock overdue when RegionExtension.Of(Context.System) is var regions && regions.Find(overdue.Region) is not null:
                regions.TransactionDriverFor(overdue.Region).Tell(overdue);
                break;
            case AuditReply reply when _pending.Remove(reply.Number, out var answered):
                Timers.Cancel(answered);
                answered.Caller.Answer(new SmrResult<object?> { Value = reply.Findings });
                break;
            case Overdue overdue when _pending.Remove(overdue.Number, out var unanswered):
                unanswered.Caller.Answer(Results.Rejected(
                    SmrRejection.Unavailable,
                    $"The node {unanswered.Address} has not compared the region \"{unanswered.Region}\" with its other regions within "
                    + $"{unanswered.Patience.TotalSeconds:0} s. Call again, or call on that node."));
                break;
            case AuditReply or Overdue:
                // The request has ended already.
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    private static async Task Serve(ActorSystem system, AuditRequest request, IActorRef requester)
    {
        var findings = await RestoreComparison.ForOtherNode(system, request.Region, request.LostShards).ConfigureAwait(false);
        requester.Tell(new AuditReply(request.Number, findings), ActorRefs.NoSender);
    }

    /// <summary>Sends an <see cref="AuditRequest"/> to a node.</summary>
    /// <param name="Address">The node's address.</param>
    /// <param name="Region">The restored region.</param>
    /// <param name="LostShards">The shards that must not be read.</param>
    /// <param name="Patience">The time to wait for the reply.</param>
    /// <param name="Caller">Receives the <see cref="AuditFindings"/> as the value.</param>
    internal sealed record AskNode(
        string Address, string Region, IReadOnlyList<int> LostShards, TimeSpan Patience, RequestCompletion Caller)
            : INoSerializationVerificationNeeded;

    private sealed record Overdue(long Number) : INoSerializationVerificationNeeded;
}
