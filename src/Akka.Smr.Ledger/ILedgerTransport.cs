namespace Akka.Smr.Ledger;

/// <summary>
/// Carries the messages of a <see cref="LedgerClient"/> and a <see cref="LedgerMember"/> to a group that runs a
/// <see cref="LedgerMachine"/>. Implement it only for another kind of group. The actor system can serialize all messages.
/// </summary>
public interface ILedgerTransport
{
    /// <summary>The group's name.</summary>
    string Group { get; }

    /// <summary>The time within which a command or query completes.</summary>
    TimeSpan RequestTimeout { get; }

    /// <summary>Executes a command at most once.</summary>
    Task<SmrResult<object>> Execute(object command, CancellationToken cancellationToken);

    /// <summary>Runs a query.</summary>
    /// <param name="query">The query.</param>
    /// <param name="atLeast">
    /// The log index that the state must have reached, or null for a linearizable read. With an index, a member asks its own replica.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    Task<SmrResult<object>> Query(object query, long? atLeast, CancellationToken cancellationToken);

    /// <summary>Waits until an entry after an index is applied, but at most about a second. Returns the applied index, if known.</summary>
    Task<long> WaitForIndexAfter(long index, CancellationToken cancellationToken);

    /// <summary>Returns this member's lasting name, and its address for <see cref="AskMember"/>. Only a member calls it.</summary>
    Task<(string Name, string Address)> DescribeMember(CancellationToken cancellationToken);

    /// <summary>Passes a request to a member's <see cref="LedgerMember.Endorse"/>. Only transactions need it.</summary>
    Task<object> AskMember(string address, object request, CancellationToken cancellationToken);
}
