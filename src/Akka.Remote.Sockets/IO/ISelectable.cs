using System.Net.Sockets;

namespace Akka.Remote.Sockets.IO;

/// <summary>
/// A non-blocking socket that an event loop drives. The loop calls all methods on one thread, and none of them blocks. The socket is closed
/// only inside these calls, so the loop never waits on a closed socket.
/// </summary>
internal interface ISelectable
{
    Socket Socket { get; }

    /// <summary>Handles deadlines and requests of other threads, and returns what to wait for. Called before each wait.</summary>
    Interest Prepare();

    /// <param name="buffer">Scratch memory that is valid during the call.</param>
    void OnReadable(Span<byte> buffer);

    void OnWritable();

    /// <summary>Starts an orderly close, because the transport stops.</summary>
    void Stop();

    /// <summary>Handles an exception that one of the other methods has thrown.</summary>
    void OnFailure(Exception failure);
}
