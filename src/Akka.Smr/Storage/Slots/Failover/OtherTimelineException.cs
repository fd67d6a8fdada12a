namespace Akka.Smr.Storage.Slots.Failover;

/// <summary>A call has reached a server with another timeline than that of its <see cref="ISlotDatabase"/>.</summary>
internal sealed class OtherTimelineException()
    : IOException("The database has failed over, and the slots have not decided how to continue.")
{
    public static bool IsCauseOf(Exception failure) => failure.GetBaseException() is OtherTimelineException;
}
