using System.Globalization;
using System.Text;
using Akka.Actor;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.TestKit.Linearizability;

namespace Akka.Smr.TestKit.Clusters;

/// <summary>
/// Runs after a script: ends all faults, waits until every call is answered and the replicas agree, and then checks the replies.
/// </summary>
internal sealed class FinalVerification(ClusterParts parts)
{
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    private readonly SimulatedWorld _world = parts.World;

    /// <summary>Throws for the first violated guarantee.</summary>
    /// <returns>The number of replies checked.</returns>
    public long Verify(StateMachineModel? model)
    {
        parts.Nemesis.Stop();
        parts.Clients.Stop();
        parts.Operator.Heal();
        Await(() => !parts.Deployer.IsBusy, "the deployment does not complete after all faults have ended");
        if (parts.Deployer is { IsFaultExpected: true, Fault: { } fault })
            throw new SimulationException($"the script has ended without calling RollBack after a failed deployment: {fault}");
        Await(() => parts.Clients.Calls.All(static call => !call.IsOpen), "the group does not answer after all faults have ended");
        Await(() => parts.Operator.Corrupted is null, "corrupt storage is not repaired after all faults have ended");
        List<GroupStatus> statuses = [];
        Await(() => Agree(statuses = Statuses()), "the replicas do not converge after all faults have ended");
        parts.ThrowIfFailed();
        AssertEqualDigests();
        new HistoryChecker(parts, model).Check();
        new FeedChecker(parts, parts.Reference).Check();
        var reported = statuses.Find(static status => status.SerializationLoss is not null)?.SerializationLoss;
        if ((reported ?? parts.Reference.FindLoss()) is { } loss)
            throw new SimulationException($"data is lost in serialization: {loss}");
        return parts.Clients.Calls.Count(static call => call.Outcome == Outcome.Done);
    }

    private void Await(Func<bool> condition, string failureMessage)
    {
        var deadline = _world.Now + RecoveryTimeout;
        while (!condition())
        {
            parts.ThrowIfFailed();
            if (_world.Now > deadline)
                throw new SimulationException($"{failureMessage}:\n{Describe()}");
            _world.RunFor(PollInterval);
        }
    }

    private static bool Agree(List<GroupStatus> statuses) =>
        statuses.TrueForAll(
            status => status.IsHealthy && status.AppliedIndex == status.LastLogIndex && status.AppliedIndex == statuses[0].AppliedIndex);

    private void AssertEqualDigests()
    {
        var digests = parts.Group.Members.Select(name => AskReplica<DigestAnswer>(name, GetDigest.Instance).Digest).ToList();
        if (digests.Select(static digest => (digest.Chain, digest.State)).Distinct().Count() > 1)
            throw parts.DivergenceError();
    }

    private List<GroupStatus> Statuses() =>
        [.. parts.Group.Members.Select(name => AskReplica<StatusReport>(name, GetStatus.Instance).Status)];

    private T AskReplica<T>(string node, object request) =>
        _world.RunUntil(parts.Group.Replica(node).Ask<T>(request), NodeParts.DefaultTimeout);

    private string Describe()
    {
        var text = new StringBuilder();
        foreach (var status in Statuses())
        {
            text.Append(
                CultureInfo.InvariantCulture,
                $"  {status.Node}: {status.Role} in term {status.Term}, applied {status.AppliedIndex} of {status.LastLogIndex}. "
                + $"{status.Fault}")
                .AppendLine();
        }

        return text.ToString().TrimEnd();
    }
}
