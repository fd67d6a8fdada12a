namespace Akka.Smr.Replicas.Requests;

/// <summary>The leader's knowledge of one signature, apart from its members.</summary>
/// <param name="Now">The leader's clock.</param>
/// <param name="ReplyTimeout">The time for which an answer is awaited, and after which a question is repeated.</param>
/// <param name="RestartTime">The time for which an objection holds after the contact with its member was lost.</param>
/// <param name="IsQuorum">Tells whether the leader can commit with the members in a mask of their positions.</param>
internal readonly record struct AdmissionFacts(TimeSpan Now, TimeSpan ReplyTimeout, TimeSpan RestartTime, Func<uint, bool> IsQuorum)
{
    /// <summary>True once a command of the signature has been admitted in this term.</summary>
    public bool IsAdmitted { get; init; }

    /// <summary>True at the start of a term, while a member that has not replied yet may still be reachable.</summary>
    public bool IsTermNew { get; init; }

    /// <summary>True if the commands wait while no quorum has confirmed them.</summary>
    public bool WaitsForQuorum { get; init; }
}

/// <summary>The leader's knowledge of another member that runs commands.</summary>
/// <param name="Answer">Its answer about the signature.</param>
/// <param name="HasContact">True if it has replied to the leader within an election timeout.</param>
/// <param name="IsLostLeader">True if its silence has caused this leader's election.</param>
internal readonly record struct MemberFacts(SupportAnswer Answer, bool HasContact, bool IsLostLeader);

/// <summary>The leader's next step for the pending commands of a signature.</summary>
internal enum AdmissionStep : byte
{
    Wait = 0,
    Admit = 1,
    Reject = 2,

    /// <summary>The command waits while leadership moves to the objector, to which its proxy then sends it again.</summary>
    Transfer = 3,
}

/// <summary>The result of <see cref="AdmissionRules.Decide"/> and <see cref="AdmissionRules.DecideObjected"/>.</summary>
/// <param name="Step">The decision.</param>
/// <param name="ToAsk">The members to ask now, as a mask of their positions.</param>
/// <param name="Objector">For a rejection or a transfer, the position of a member that objects.</param>
/// <param name="LacksQuorum">True if the answers neither reject new commands nor show that a quorum can run them.</param>
/// <param name="IsConfirmedByAll">True if every member runs the commands without any loss.</param>
internal readonly record struct AdmissionVerdict(AdmissionStep Step, uint ToAsk, int Objector, bool LacksQuorum, bool IsConfirmedByAll);
