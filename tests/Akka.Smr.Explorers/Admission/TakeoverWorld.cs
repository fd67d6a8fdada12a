using Akka.Smr.Explorers.Slots;
using Akka.Smr.Protocol.Messages;
using Akka.Smr.Replicas.Requests;

namespace Akka.Smr.Explorers.Admission;

/// <summary>A member of a shard, and what the leader knows about it.</summary>
/// <param name="IsNew">True if its code persists the new event.</param>
internal readonly record struct Decider(bool IsNew)
{
    public Phase Phase { get; init; } = Phase.Running;

    /// <summary>The ticks for which it has been running, up to <see cref="AdmissionWorld.SettlingTicks"/>.</summary>
    public byte Age { get; init; } = AdmissionWorld.SettlingTicks;

    public bool IsLeaving { get; init; }

    /// <summary>True if it keeps a sample of the other release's event.</summary>
    public bool HasOffered { get; init; }

    public bool HasContact { get; init; } = true;

    public bool IsAskedAboutEvent { get; init; }

    public bool IsAskedToTakeOver { get; init; }

    public SupportAnswer Answer { get; init; }

    public TakeoverOffer Offer { get; init; } = TakeoverOffer.Unknown;

    public bool IsAsked => IsAskedAboutEvent || IsAskedToTakeOver;

    public bool IsSteady => this is { Phase: Phase.Running, IsLeaving: false };
}

/// <summary>Three members, of which the first leads. Time passes as in <see cref="AdmissionWorld"/>.</summary>
/// <param name="Nodes">The members.</param>
/// <param name="Stops">The number of times that a member may still stop.</param>
internal readonly record struct TakeoverWorld(Three<Decider> Nodes, byte Stops)
{
    /// <summary>The time that a takeover may take.</summary>
    public const byte PatienceTicks = 3;

    public bool IsTermNew { get; init; }

    /// <summary>The ticks for which a command has waited since a member last stopped or started; null if none is pending.</summary>
    public byte? Waited { get; init; }

    /// <summary>The ticks since the leader began to look for a member that takes over, up to <see cref="PatienceTicks"/>.</summary>
    public byte? Inquired { get; init; }

    public bool MayAskToTakeOver { get; init; } = true;

    /// <summary>For the checks: true if a member has crashed or started while the pending command waited.</summary>
    public bool IsDisturbed { get; init; }

    /// <summary>For the checks: true if an objector has taken over, and no leader has stopped or begun to leave since.</summary>
    public bool IsTakenOver { get; init; }

    public AdmissionFacts Facts =>
        new(AdmissionWorld.Now, AdmissionWorld.Tick, AdmissionWorld.RestartTicks * AdmissionWorld.Tick, static mask => mask != 0)
        {
            IsTermNew = IsTermNew,
            WaitsForQuorum = true,
        };

    public TakeoverWorld With(int index, Decider node) => this with
    {
        Nodes = Nodes.With(index, node with { Answer = AdmissionWorld.Earlier(node.Answer, by: TimeSpan.Zero) }),
    };

    /// <summary>Lets a tick pass, after which the leader has contact with exactly the members that are up.</summary>
    public TakeoverWorld Later() => this with
    {
        Nodes = new(Nodes[0], Later(Nodes[1]), Later(Nodes[2])),
        IsTermNew = false,
        Waited = (byte?)(Waited + 1),
        Inquired = Inquired is { } ticks ? Math.Min((byte)(ticks + 1), PatienceTicks) : null,
        MayAskToTakeOver = true,
    };

    /// <summary>Ends the pending command.</summary>
    public TakeoverWorld Idle() => new(new(Nodes[0], Idle(Nodes[1]), Idle(Nodes[2])), Stops)
    {
        IsTermNew = IsTermNew,
        IsTakenOver = IsTakenOver,
    };

    /// <summary>Starts the term of another member. The proxy sends a pending command again.</summary>
    public TakeoverWorld LedBy(int winner) => new(new(Unknown(Nodes[winner]), Unknown(Nodes[0]), Unknown(Nodes[3 - winner])), Stops)
    {
        IsTermNew = true,
        IsTakenOver = IsTakenOver,
    };

    private static Decider Idle(Decider node) => node with { Offer = TakeoverOffer.Unknown, IsAskedToTakeOver = false };

    private static Decider Unknown(Decider node) => Idle(node) with { Answer = default, IsAskedAboutEvent = false, HasContact = false };

    private static Decider Later(Decider node) => node with
    {
        Age = node.Phase == Phase.Running ? Math.Min((byte)(node.Age + 1), AdmissionWorld.SettlingTicks) : (byte)0,
        HasContact = node.Phase != Phase.Down,
        Answer = AdmissionWorld.Earlier(node.Answer, by: AdmissionWorld.Tick),
    };
}
