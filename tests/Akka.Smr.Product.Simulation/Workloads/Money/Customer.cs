namespace Akka.Smr.Product.Simulation.Workloads.Money;

/// <summary>What the owner of one account has done, and when.</summary>
/// <param name="Account">The account's id.</param>
/// <param name="Wallet">The only wallet that accepts the account's payments.</param>
/// <param name="StartedAt">The time at which the command that opens the account was sent.</param>
internal sealed record Customer(string Account, string Wallet, TimeSpan StartedAt)
{
    /// <summary>The money with which each account is opened.</summary>
    public const int Capital = 100;

    /// <summary>The time of the acknowledgement; null if there was none.</summary>
    public TimeSpan? OpenedAt { get; set; }

    /// <summary>The times of the payout that an erasure has followed; null if the account was not erased.</summary>
    public (TimeSpan SentAt, TimeSpan AnsweredAt)? PayOutBeforeErasure { get; set; }

    /// <summary>The time at which the erasure was acknowledged; null if it was not.</summary>
    public TimeSpan? ErasedAt { get; set; }
}
