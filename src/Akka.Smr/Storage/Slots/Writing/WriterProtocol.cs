using Akka.Event;
using Akka.Smr.Runtime;
using Akka.Smr.Storage.PostgreSql;

namespace Akka.Smr.Storage.Slots.Writing;

/// <summary>A request to a <see cref="SlotWriter"/>, which calls exactly one of its callbacks, on the writer's thread.</summary>
/// <param name="Fail">Receives the cause of a failure. A failed write may land, but only before the next request runs.</param>
internal abstract record SlotRequest(Action<Exception> Fail) : ILocalMessage, IDeadLetterSuppression
{
    internal sealed record Write(IReadOnlyList<RowChange> Changes, Action Succeed, Action<Exception> Fail) : SlotRequest(Fail);

    internal sealed record Load(SlotQuery Query, Action<Loaded> Succeed, Action<Exception> Fail) : SlotRequest(Fail);
}

/// <summary>From a <see cref="SlotWriter"/> to its parent: the writer fails all requests from now on.</summary>
/// <param name="HasLostWrites">True for <see cref="PositionFinding.Behind"/>.</param>
internal sealed record WriterEnded(bool HasLostWrites) : ILocalMessage;
