using Akka.Smr.Hosting;

namespace Akka.Smr.Ledger.Hosting;

/// <summary>The options of a ledger. A null option keeps the value from <c>akka.smr.ledgers.NAME</c>.</summary>
public sealed class LedgerOptions
{
    /// <summary>The members, storage and backups of the ledger's group.</summary>
    public ReplicatedActorOptions Group { get; } = new();

    /// <summary>The file of the <see cref="LedgerSettings.Policy"/>. Only members read it.</summary>
    public string? PolicyFile { get; set; }

    /// <summary>The files of this member's private keys. Keep them outside the data folder.</summary>
    public string[]? KeyFiles { get; set; }

    /// <inheritdoc cref="LedgerSettings.KeepOrigin" />
    public bool? KeepOrigin { get; set; }

    /// <inheritdoc cref="LedgerSettings.OriginToEnd" />
    public string? OriginToEnd { get; set; }
}
