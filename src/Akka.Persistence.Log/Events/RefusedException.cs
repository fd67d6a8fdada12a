namespace Akka.Persistence.Log.Events;

/// <summary>Fails a single request. The file remains usable, so other requests continue.</summary>
/// <param name="reason">The exception that the caller receives.</param>
internal sealed class RefusedException(Exception reason) : Exception(reason.Message, reason)
{
    public Exception Reason { get; } = reason;
}
