namespace Akka.Remote.Sockets.IO;

/// <summary>The events that an <see cref="ISelectable"/> waits for.</summary>
/// <param name="Reads">True to be called when the socket is readable.</param>
/// <param name="Writes">True to be called when the socket is writable.</param>
/// <param name="Deadline">The latest time for the next call of <see cref="ISelectable.Prepare"/>.</param>
/// <param name="IsClosed">True if the socket is closed and leaves the loop.</param>
internal readonly record struct Interest(bool Reads, bool Writes, DueTime Deadline, bool IsClosed = false)
{
    public static Interest Closed => new(false, false, DueTime.None, IsClosed: true);
}
