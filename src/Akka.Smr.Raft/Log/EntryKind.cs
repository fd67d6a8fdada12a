namespace Akka.Smr.Raft.Log;

/// <summary>
/// The kind of a log entry. The set is open: the core interprets only <see cref="Noop"/> and <see cref="Configuration"/>. Every other kind
/// belongs to the host and passes through unchanged.
/// </summary>
/// <param name="Value">The number that is stored and sent. Numbers are never reused.</param>
internal readonly record struct EntryKind(byte Value)
{
    private const byte TolerantOffset = 12;
    private const byte CheckedOffset = 16;
    private const byte StrictOffset = 20;

    /// <summary>The empty entry with which every leader starts its term (§6.4, §3.6.2).</summary>
    public static EntryKind Noop => new(0);

    /// <summary>A membership configuration (§4.3).</summary>
    public static EntryKind Configuration => new(1);

    /// <summary>A command of the user's state machine.</summary>
    public static EntryKind Command => new(2);

    /// <summary>Opens a client session (§6.3). The entry's index is the session's id.</summary>
    public static EntryKind OpenSession => new(3);

    /// <summary>Closes a client session gracefully (§6.3).</summary>
    public static EntryKind CloseSession => new(4);

    /// <summary>A command inside a client session (§6.3).</summary>
    public static EntryKind SessionCommand => new(5);

    /// <summary>
    /// A <see cref="Command"/> that every member has confirmed it can execute. A replica that cannot execute it must stop, never skip it.
    /// Readers of entry version 1 would skip it, so it is written in version 2, which they reject.
    /// </summary>
    public static EntryKind VettedCommand => new(6);

    /// <summary>A <see cref="SessionCommand"/> that is vetted in the same way as a <see cref="VettedCommand"/>.</summary>
    public static EntryKind VettedSessionCommand => new(7);

    /// <summary>
    /// Advances time: fires the state machine's first timer that is due at the entry's cluster time, if any. The entry names no timer, so a
    /// timer that was cancelled after the entry was proposed never fires.
    /// </summary>
    public static EntryKind TimeDue => new(8);

    /// <summary>The result of a side effect that a command requested.</summary>
    public static EntryKind EffectAnswer => new(9);

    /// <summary>Activates another version of the state machine from this entry on.</summary>
    public static EntryKind MachineVersion => new(11);

    /// <summary>A part of the backup from which the group is bootstrapped.</summary>
    public static EntryKind RestorePart => new(12);

    /// <summary>The outcome of a command whose handler ran on the leader only.</summary>
    public static EntryKind Decision => new(13);

    /// <summary>A leading part of a <see cref="Decision"/> that is too large for one entry.</summary>
    public static EntryKind DecisionPart => new(14);

    /// <summary>Switches the group from replicating commands to replicating decisions, permanently.</summary>
    public static EntryKind DecisionsOn => new(15);

    /// <summary>The hashes of the outcomes that the leader computed for earlier entries.</summary>
    public static EntryKind Receipt => new(16);

    /// <summary>
    /// Like <see cref="DecisionsOn"/>, and records that all replicas read strict entries. Decisions have no strict variant to show that.
    /// </summary>
    public static EntryKind AllUpgraded => new(17);

    /// <summary>Raises the feature level to the payload (int32, little-endian). The newest needs every member's announcement.</summary>
    public static EntryKind FeatureLevel => new(30);

    /// <summary>True for an entry that a leader also logs in a group without requests.</summary>
    internal bool IsMaintenance => this == Noop || this == Configuration || this == FeatureLevel || this == MachineVersion
        || this == DecisionsOn || this == AllUpgraded;

    /// <summary>True for a command that every member has confirmed it can execute.</summary>
    public bool IsVetted => Unchecked == VettedCommand || Unchecked == VettedSessionCommand;

    /// <summary>
    /// True for the checked variants, 22 to 25, of the kinds that run a command, 6 to 9. A checked command fails if it produces a timer,
    /// event or effect that cannot be deserialized, or a reply that is nested too deeply. Version 1.0 accepts such commands, so the log
    /// records which rule applies.
    /// </summary>
    public bool IsChecked => Value is >= 6 + CheckedOffset and <= 9 + CheckedOffset || IsStrict;

    /// <summary>
    /// True for the strict variants, 26 to 29, of the same kinds. They are checked too, and their outputs are stored with every member.
    /// </summary>
    public bool IsStrict => Value is >= 6 + StrictOffset and <= 9 + StrictOffset || IsTolerant;

    /// <summary>
    /// True for the tolerant variants, 18 to 21. They are strict too, but their outputs may lose a comparer. The leader's settings choose
    /// them, so that no replica's own settings decide an outcome.
    /// </summary>
    public bool IsTolerant => Value is >= 6 + TolerantOffset and <= 9 + TolerantOffset;

    /// <summary>The tolerant variant of this kind, or the kind itself if it has none.</summary>
    public EntryKind Tolerant => Unchecked.Value is >= 6 and <= 9 ? new((byte)(Unchecked.Value + TolerantOffset)) : this;

    /// <summary>The strict variant of this kind, or the kind itself if it has none.</summary>
    public EntryKind Strict => Unchecked.Value is >= 6 and <= 9 ? new((byte)(Unchecked.Value + StrictOffset)) : this;

    /// <summary>The checked variant of this kind, or the kind itself if it has none.</summary>
    public EntryKind Checked => Value is >= 6 and <= 9 ? new((byte)(Value + CheckedOffset)) : this;

    /// <summary>The kind of which this is a variant, or the kind itself.</summary>
    public EntryKind Unchecked =>
        IsChecked ? new((byte)(Value - (IsTolerant ? TolerantOffset : IsStrict ? StrictOffset : CheckedOffset))) : this;

    /// <summary>The first number that is free for hosts.</summary>
    public const byte FirstOfHost = 32;

    /// <inheritdoc />
    public override string ToString() => Unchecked.Value switch
    {
        0 => "noop",
        1 => "configuration",
        2 => "command",
        3 => "open-session",
        4 => "close-session",
        5 => "session-command",

        // Vetted commands are displayed like ordinary ones.
        6 => "command",
        7 => "session-command",
        8 => "timer",
        9 => "effect",
        11 => "version",
        12 => "restore",
        13 => "decision",
        14 => "decision-part",
        15 => "decisions-on",
        16 => "receipt",
        17 => "all-upgraded",
        30 => "feature-level",
        _ => $"kind-{Value}",
    };
}
