using Akka.Smr.Explorers.Slots;
using Akka.Smr.Replicas.Requests;

namespace Akka.Smr.Explorers.Admission;

internal enum Phase : byte
{
    Down,

    /// <summary>The member replicates, but its state machine cannot answer yet.</summary>
    Starting,
    Running,
}

/// <summary>The message that is in flight between the leader and a member.</summary>
internal enum Message : byte
{
    None,
    Question,
    Confirmation,
    Objection,
    Postponement,
}

/// <summary>A member, and what the leader knows about it.</summary>
/// <param name="IsNew">True if its code has the new property.</param>
internal readonly record struct Node(bool IsNew)
{
    public Phase Phase { get; init; } = Phase.Running;

    /// <summary>The ticks for which it has been running, up to <see cref="AdmissionWorld.SettlingTicks"/>.</summary>
    public byte Age { get; init; } = AdmissionWorld.SettlingTicks;

    public bool HasContact { get; init; } = true;

    public bool IsLostLeader { get; init; }

    public Message InFlight { get; init; }

    public SupportAnswer Answer { get; init; }

    /// <summary>For the checks: the ticks since the leader could notice that it is down; null until then.</summary>
    public byte? Absence { get; init; }

    /// <summary>For the checks: its last answer in this term. An objection is forgotten when it stops.</summary>
    public Message Said { get; init; }

    public bool IsSettled => Phase == Phase.Running && Age == AdmissionWorld.SettlingTicks;

    public bool IsGone => Absence == AdmissionWorld.RestartTicks;
}

/// <summary>
/// Three members, of which the first leads. A tick is the reply timeout. The clock stands still and all stored times move back instead, so
/// the states are finite although time is unlimited.
/// </summary>
/// <param name="Nodes">The members.</param>
/// <param name="Stops">The number of times that a member may still stop.</param>
/// <param name="Elections">The number of times that the leader may still change.</param>
internal readonly record struct AdmissionWorld(Three<Node> Nodes, byte Stops, byte Elections)
{
    /// <summary>The leader may rely on an earlier answer of a member that has run for fewer ticks.</summary>
    public const byte SettlingTicks = 2;

    public const byte RestartTicks = 3;
    public const byte QuorumTicks = 2;

    public static readonly TimeSpan Tick = TimeSpan.FromSeconds(1);
    public static readonly TimeSpan Now = 100 * Tick;

    public bool IsTermNew { get; init; }

    public bool IsAdmitted { get; init; }

    public bool IsConfirmedByAll { get; init; }

    /// <summary>The start of the <see cref="QuorumWait"/>.</summary>
    public TimeSpan? LacksQuorumSince { get; init; }

    /// <summary>The ticks for which a command has waited since a member last stopped or started; null if none is pending.</summary>
    public byte? Waited { get; init; }

    /// <summary>True if the pending command fills the new property.</summary>
    public bool Fills { get; init; }

    public AdmissionFacts Facts => new(Now, Tick, RestartTicks * Tick, static confirming => confirming != 0)
    {
        IsAdmitted = IsAdmitted,
        IsTermNew = IsTermNew,
        WaitsForQuorum = new QuorumWait(LacksQuorumSince, Now).IsOpen(Now, QuorumTicks * Tick),
    };

    /// <summary>Sets a member. Times that are further back than any rule looks become equal.</summary>
    public AdmissionWorld With(int index, Node node) => this with
    {
        Nodes = Nodes.With(index, node with { Answer = Earlier(node.Answer, by: TimeSpan.Zero) }),
    };

    /// <summary>Lets a tick pass, within which the leader hears from every member that is up.</summary>
    public AdmissionWorld Later() => this with
    {
        Nodes = new(Nodes[0], Later(Nodes[1]), Later(Nodes[2])),
        IsTermNew = false,
        LacksQuorumSince = NotBefore(LacksQuorumSince - Tick, QuorumTicks),
        Waited = (byte?)(Waited + 1),
    };

    public static SupportAnswer Earlier(SupportAnswer answer, TimeSpan by) => answer with
    {
        OutdatedSince = NotBefore(answer.OutdatedSince - by, RestartTicks),
        AskAgainAt = NotBefore(answer.AskAgainAt - by, ticks: 1)!.Value,
        AwaitedUntil = NotBefore(answer.AwaitedUntil - by, ticks: 0),
    };

    private static Node Later(Node node) => node with
    {
        Age = node.Phase == Phase.Running ? Math.Min((byte)(node.Age + 1), SettlingTicks) : (byte)0,
        HasContact = node.HasContact || node.Phase != Phase.Down,
        IsLostLeader = false,
        Answer = Earlier(node.Answer, by: Tick),
        Absence = node.Absence is { } ticks ? Math.Min((byte)(ticks + 1), RestartTicks) : null,
    };

    private static TimeSpan? NotBefore(TimeSpan? time, int ticks) => time < Now - (ticks * Tick) ? Now - (ticks * Tick) : time;
}
