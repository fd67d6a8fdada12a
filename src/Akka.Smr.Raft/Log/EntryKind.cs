namespace Akka.Smr.Raft.Log;

/// <summary>
/// What an entry is. The set is open: the core reads only <see cref="Noop"/> and <see cref="Configuration"/>;
/// every other kind belongs to the host and passes through untouched.
/// </summary>
/// <param name="Value">The number that is written to disk and wire; never reused.</param>
public readonly record struct EntryKind(byte Value)
{
    private const byte CheckedOffset = 16;

    /// <summary>The empty entry with which every leader starts its term (§6.4, §3.6.2).</summary>
    public static EntryKind Noop => new(0);

    /// <summary>A membership configuration (§4.3).</summary>
    public static EntryKind Configuration => new(1);

    /// <summary>A command of the user's state machine.</summary>
    public static EntryKind Command => new(2);

    /// <summary>The opening of a client session (§6.3); its index is the session's id.</summary>
    public static EntryKind OpenSession => new(3);

    /// <summary>The orderly end of a client session (§6.3).</summary>
    public static EntryKind CloseSession => new(4);

    /// <summary>A command inside a client session (§6.3).</summary>
    public static EntryKind SessionCommand => new(5);

    /// <summary>
    /// A <see cref="Command"/> that every member has said it can run: a replica that can't must stop, never pass over it. Readers of the
    /// first version would pass over it, so it is written in the second one, which they refuse.
    /// </summary>
    public static EntryKind VettedCommand => new(6);

    /// <summary>A <see cref="SessionCommand"/>, vetted likewise.</summary>
    public static EntryKind VettedSessionCommand => new(7);

    /// <summary>
    /// Time has passed: the state machine's first timer goes off that is due by the entry's cluster time, if there is one. The entry names
    /// none, so that a timer which was called off after this was proposed never goes off.
    /// </summary>
    public static EntryKind TimeDue => new(8);

    /// <summary>What became of a call to the outside that a command has asked for.</summary>
    public static EntryKind EffectAnswer => new(9);

    /// <summary>Another version of the state machine is in force from here on.</summary>
    public static EntryKind MachineVersion => new(11);

    /// <summary>A part of the backup from which the group is founded.</summary>
    public static EntryKind RestorePart => new(12);

    /// <summary>Whether it is a command that every member has said it can run.</summary>
    public bool IsVetted => Unchecked == VettedCommand || Unchecked == VettedSessionCommand;

    /// <summary>
    /// True for the checked variants, 22 to 25, of the kinds that run a command, 6 to 9. A checked command fails if it produces a timer,
    /// event or effect that cannot be deserialized, or a reply that is nested too deeply. Version 1.0 accepts such commands, so the log
    /// records which rule applies.
    /// </summary>
    public bool IsChecked => Value is >= 6 + CheckedOffset and <= 9 + CheckedOffset;

    /// <summary>The checked variant of this kind, or the kind itself if it has none.</summary>
    public EntryKind Checked => Value is >= 6 and <= 9 ? new((byte)(Value + CheckedOffset)) : this;

    /// <summary>The kind of which this is the checked variant, or the kind itself.</summary>
    public EntryKind Unchecked => IsChecked ? new((byte)(Value - CheckedOffset)) : this;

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

        // To whoever looks at the log they are what they were before.
        6 => "command",
        7 => "session-command",
        8 => "timer",
        9 => "effect",
        11 => "version",
        12 => "restore",
        _ => $"kind-{Value}",
    };
}
