using Akka.Remote.Sockets;

// Every Akka.Hosting application imports this namespace, so the call needs no further directive.
namespace Akka.Hosting;

/// <summary>Selects the socket transport in an Akka.Hosting application.</summary>
public static class SocketTransportHostingExtensions
{
    /// <summary>
    /// Replaces the DotNetty transport with <see cref="SocketTransport"/>. Host, port and TLS are still set with <c>WithRemoting</c> or
    /// HOCON, before or after this call. The call does not enable remoting by itself.
    /// </summary>
    /// <param name="builder">The builder of the actor system.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithSocketTransport(this AkkaConfigurationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddHocon(SocketTransport.Selection, HoconAddMode.Prepend);
    }
}
