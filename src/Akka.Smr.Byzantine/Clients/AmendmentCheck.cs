using Akka.Actor;
using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Byzantine.Transport;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Clients;

/// <summary>
/// Holds an amendment back until a quorum of its validators has answered. Without that quorum, the group could not even undo it.
/// </summary>
internal sealed class AmendmentCheck(Membership next, ClientActor.Call call, TimeSpan deadline) : INoSerializationVerificationNeeded
{
    private readonly Dictionary<VerifyingKey, Wire.Status> _answers = [];

    public Membership Next => next;

    public ClientActor.Call Call => call;

    public TimeSpan Deadline => deadline;

    private int Quorum => Quorums.Of(next.Validators.Count);

    public void Add(VerifyingKey validator, Wire.Status status) => _answers[validator] = status;

    /// <summary>Returns true if the quorum runs, or if the amendment is already in effect.</summary>
    public bool HasPassed(Membership current) => next.Validators.Count(IsRunning) >= Quorum
        || current.Validators.Count(key => _answers.GetValueOrDefault(key)?.RosterNumber >= next.Number) > current.Faulty;

    public string DescribeFailure(INetwork network)
    {
        var reports = next.Validators.Where(key => !IsRunning(key)).Select(key => $"{key.Name}: "
            + (_answers.TryGetValue(key, out var status) ? PeerText.Of(status.Problem) : network.ProblemOf(key) ?? "It has not answered."));
        return $"The amendment was not submitted, because it would stop the group: it needs {Quorum} of its {next.Validators.Count} "
            + $"validators, but {next.Validators.Count(IsRunning)} run. {string.Join(' ', reports)} Start them with the amended genesis, "
            + "or correct the amendment. To submit it anyway, use ForceAmend or --force.";
    }

    private bool IsRunning(VerifyingKey validator) => _answers.GetValueOrDefault(validator) is { IsStopped: false };
}
