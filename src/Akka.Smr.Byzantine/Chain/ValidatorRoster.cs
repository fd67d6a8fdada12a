using Akka.Smr.Ledger.Verification;

namespace Akka.Smr.Byzantine;

/// <summary>A validator's public key, which includes its name, and the HTTPS address at which others reach it.</summary>
/// <param name="Key">The result of <see cref="Validator.CreateKey"/>.</param>
/// <param name="Address">For example <c>https://validator.example.com:7400</c>.</param>
public sealed record ValidatorEndpoint(VerifyingKey Key, Uri Address);

/// <summary>The parties and parameters of a Byzantine group. Only <see cref="Genesis.Amend"/> changes them.</summary>
public sealed record ValidatorRoster
{
    /// <summary>Four to ten validators. Fewer than a third may be faulty.</summary>
    public required IReadOnlyList<ValidatorEndpoint> Validators { get; init; }

    /// <summary>The keys that may send commands and queries. A key's name is the <c>Apply.Caller</c> of its requests.</summary>
    public required IReadOnlyList<VerifyingKey> Clients { get; init; }

    /// <summary>The keys of which more than two thirds must sign the next roster.</summary>
    public required IReadOnlyList<VerifyingKey> Operators { get; init; }

    /// <summary>The version of the state machine that the group runs. It never decreases.</summary>
    public int Version { get; init; } = 1;

    /// <summary>How long validators wait for the first proposer of a block: 100 ms to a minute. Later rounds wait longer.</summary>
    public TimeSpan RoundTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>How far a block's time may be from a validator's clock: 100 ms to a minute. A timer can fire twice this early.</summary>
    public TimeSpan ClockTolerance { get; init; } = TimeSpan.FromSeconds(2);
}
