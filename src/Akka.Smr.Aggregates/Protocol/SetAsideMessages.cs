using Akka.Smr.Aggregates.Model;

namespace Akka.Smr.Aggregates.Protocol;

/// <summary>Queries a shard for a <see cref="SetAsidePage"/>.</summary>
/// <param name="After">The previous page's position; empty for the first page.</param>
/// <param name="MaxBytes">The size at which the page ends. It has at least one item.</param>
internal sealed record ListSetAsideWork(string After, int MaxBytes) : IRegionMessage
{
    /// <summary>True to list the <see cref="SetAsidePage.FailingCalls"/> instead, which only the leader knows. 2.0.0 ignores it.</summary>
    [OmittedWhileEmpty]
    public bool OnlyCalls { get; init; }
}

/// <summary>A part of the work that a shard has set aside.</summary>
/// <param name="Items">The work.</param>
/// <param name="Next">The position at which to continue; null after the last page.</param>
internal sealed record SetAsidePage(IReadOnlyList<SetAsideWork> Items, string? Next) : IRegionMessage
{
    /// <inheritdoc cref="SetAsideReport.FailingCalls" />
    [OmittedWhileEmpty]
    public IReadOnlyList<SetAsideWork> FailingCalls { get; init; } = [];
}

/// <summary>A command that every type of aggregate handles. The reply is false if it has no such work.</summary>
/// <param name="Name">See <see cref="SetAsideWork.Name"/>.</param>
/// <param name="Retries">True to run the work once more; false to discard it.</param>
internal sealed record ResolveSetAsideWork(string Name, bool Retries) : IRegionMessage;
