using Akka.Actor;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Akka.Remote.Sockets.Tests;

public sealed class HostingTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task WithSocketTransport_selects_the_transport_before_or_after_WithRemoting(bool isFirst)
    {
        using var certificate = new Certificate();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("test", akka =>
        {
            if (isFirst)
                akka.WithSocketTransport();
            akka.WithRemoting(new RemoteOptions
            {
                HostName = "127.0.0.1",
                Port = 0,
                EnableSsl = true,
                Ssl = new SslOptions { X509Certificate = certificate.Value, SuppressValidation = true },
            });
            if (!isFirst)
                akka.WithSocketTransport();
            akka.ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory());
        });
        using var host = builder.Build();
        await host.StartAsync();
        var system = (ExtendedActorSystem)host.Services.GetRequiredService<ActorSystem>();
        await using var peer = new Node(Node.DotNetty, "enable-ssl = true", certificate.Trusting(certificate));

        var echo = system.ActorSelection(new RootActorPath(peer.Address) / "user" / "echo");

        Assert.Equal("hello", await echo.Ask<string>("hello", Waiting.Limit));
        Assert.Equal(typeof(SocketTransport), Type.GetType(new RemoteSettings(system.Settings.Config).Transports.Single().TransportClass));
        await host.StopAsync();
    }
}
