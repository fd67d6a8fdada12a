using Akka.Event;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.PostgreSql;
using Akka.Smr.Storage.Slots.Failover;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>A request to a <see cref="SlotWriter"/>, which calls exactly one of its callbacks, on the writer's thread.</summary>
/// <param name="Fail">Receives the cause of a failure. A failed write may land, but only before the next request runs.</param>
internal closed record SlotRequest(Action<Exception> Fail) : ILocalMessage, IDeadLetterSuppression
{
    internal sealed record Write(IReadOnlyList<RowChange> Changes, Action Succeed, Action<Exception> Fail) : SlotRequest(Fail);

    internal sealed record Load(SlotQuery Query, Action<Loaded> Succeed, Action<Exception> Fail) : SlotRequest(Fail);
}

/// <summary>From a <see cref="SlotWriter"/> to its parent: the writer fails all requests from now on.</summary>
/// <param name="HasLostWrites">True for <see cref="PositionFinding.Behind"/>.</param>
internal sealed record WriterEnded(bool HasLostWrites) : ILocalMessage;

/// <summary>
/// To a <see cref="SlotWriter"/>: use only a new timeline, repeat the writes that it lacks, and store a report. Requests then wait for
/// <see cref="ResumeWriter"/>.
/// </summary>
/// <param name="Timeline">The timeline.</param>
/// <param name="Kind">The report, unless writes are missing. Only a complete one repeats any.</param>
/// <param name="Id">The persistence id of the report.</param>
/// <param name="RowOf">Returns the report's row, given its kind and the writes that are repeated.</param>
/// <param name="IsRestore">True if an operator has removed the missing writes, so that they must not be repeated.</param>
internal sealed record ReportOnTimeline(
    long Timeline, ReportKind Kind, string Id, Func<ReportKind, RepeatedWrites, SnapshotRow> RowOf, bool IsRestore = false) : ILocalMessage;

/// <summary>To a <see cref="SlotWriter"/>: the decision lets its member continue.</summary>
internal sealed record ResumeWriter : ILocalMessage;

/// <summary>From a writer or a fence to its parent: the server has another timeline, or the report is stored.</summary>
internal sealed record SurveyNeeded : ILocalMessage, IDeadLetterSuppression;
