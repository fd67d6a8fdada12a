namespace Akka.Smr.Model;

/// <summary>The part of a status that a running replica adds if its group moves its members between folders.</summary>
/// <param name="Size">The number of voters in this node's settings.</param>
/// <param name="Departure">The progress of this node's shutdown.</param>
internal sealed record MoveReport(int Size, DepartureStage Departure);

/// <summary>The progress of a node's orderly shutdown. The numbers are sent.</summary>
internal enum DepartureStage : byte
{
    Staying = 0,

    /// <summary>The shutdown has just begun. The other nodes may be about to stop too.</summary>
    Announced = 1,

    /// <summary>The node waits for its removal.</summary>
    Waiting = 2,

    /// <summary>See <see cref="Departure.IsUrgent"/>.</summary>
    Urgent = 3,
}
