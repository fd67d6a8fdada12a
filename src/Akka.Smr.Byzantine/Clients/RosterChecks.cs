using Akka.Smr.Byzantine.Chain;
using Akka.Smr.Byzantine.Consensus;
using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine.Clients;

/// <summary>
/// Confirms that a client's roster is current. In an outdated one, f + 1 replies could come from a removed key and a faulty validator. So a
/// reply counts only if a quorum knew no later roster after the request began. Requests share a check, which runs while they are ordered.
/// </summary>
internal sealed class RosterChecks(Action<Wire.Frame> broadcast)
{
    private readonly Dictionary<VerifyingKey, (long Answered, long Confirmed)> _validators = [];
    private long _needed;

    /// <summary>The number of the check that will follow all frames sent so far.</summary>
    public long Next { get; private set; } = 1;

    /// <summary>The last check that a quorum has confirmed.</summary>
    public long Confirmed { get; private set; }

    /// <summary>Starts the next check once none is open.</summary>
    public void Request(Membership membership)
    {
        _needed = Next;
        if (Confirmed == Next - 1)
            Start(membership);
    }

    public void Start(Membership membership) => broadcast(new Wire.Frame { RosterCheck = Next++, RosterNumber = membership.Number });

    /// <summary>True if no frame from before this check is still on its way to the validator.</summary>
    public bool HasAnswered(VerifyingKey validator, long check) => _validators.GetValueOrDefault(validator).Answered >= check;

    /// <summary>Records an answer. Returns true if it raises <see cref="Confirmed"/>.</summary>
    public bool Add(VerifyingKey validator, Wire.Frame answer, Membership membership)
    {
        if (answer.RosterCheck >= Next || HasAnswered(validator, answer.RosterCheck))
            return false;
        var confirms = answer.RosterNumber >= 0 && answer.RosterNumber <= membership.Number;
        _validators[validator] = (answer.RosterCheck, confirms ? answer.RosterCheck : _validators.GetValueOrDefault(validator).Confirmed);
        var byQuorum = membership.Validators.Select(key => _validators.GetValueOrDefault(key).Confirmed)
            .OrderDescending().ElementAt(Quorums.Of(membership.Validators.Count) - 1);
        if (byQuorum <= Confirmed)
            return false;
        Confirmed = byQuorum;
        if (_needed == Next)
            Start(membership);
        return true;
    }
}
