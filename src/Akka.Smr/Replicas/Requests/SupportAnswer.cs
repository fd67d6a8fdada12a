namespace Akka.Smr.Replicas.Requests;

/// <summary>One member's answer about a <see cref="CommandSignature"/>, and the state of the leader's questions to it.</summary>
internal readonly record struct SupportAnswer
{
    /// <summary>The reason why the member cannot run the commands; empty if it can, null if that is unknown.</summary>
    public string? Objection { get; init; }

    /// <summary>The names of the properties that the leader's state keeps, and that the member lacks; null for none.</summary>
    public IReadOnlyList<string>? Missing { get; init; }

    /// <summary>The time since which the member may have had other code; null if the answer is current.</summary>
    public TimeSpan? OutdatedSince { get; init; }

    /// <summary>The earliest time of the next question.</summary>
    public TimeSpan AskAgainAt { get; init; }

    /// <summary>The end of the last wait for an answer; null if the leader may begin another.</summary>
    public TimeSpan? AwaitedUntil { get; init; }

    /// <summary>True if the member has reported that it runs the commands without any loss.</summary>
    public bool IsConfirmation => Objection is "" && Missing is null;

    /// <summary>Records an answer. A member that objects has not compared the properties, so it may still lack them.</summary>
    public SupportAnswer Received(string objection, IReadOnlyList<string> missing) => new()
    {
        Objection = objection,
        Missing = objection.Length > 0 ? Missing : missing.Count > 0 ? missing : null,
        AskAgainAt = AskAgainAt,
    };

    /// <summary>Ends the wait for a member that cannot tell yet.</summary>
    public SupportAnswer Postponed() => this with { AwaitedUntil = TimeSpan.Zero };

    /// <summary>Records that the contact with the member was lost.</summary>
    public SupportAnswer Outdated(TimeSpan now) => this with { OutdatedSince = OutdatedSince ?? now };
}
