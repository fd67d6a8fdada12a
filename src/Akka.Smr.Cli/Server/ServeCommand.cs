using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using System.Reflection;
using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Cli.Commands;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Akka.Smr.Cli.Server;

/// <summary>Runs a server until the process gets a signal.</summary>
internal static class ServeCommand
{
    /// <summary>The start of the line that says that all ports are open.</summary>
    public const string Listening = "Listening.";

    /// <summary>Makes the server stop when its input ends, so that a node of <c>smr dev</c> never outlives that command.</summary>
    public const string StopWithInput = "SMR_STOP_WITH_INPUT";

    public static Command Define(Verbs verbs)
    {
        var options = new ServeOptions();
        return verbs.Create(
            "serve",
            "Runs a node with the coordination store, its etcd API, journals and topics. Each option has a variable, such as SMR_DATA.",
            options.All,
            call => Run(call, options.Read(call)));
    }

    private static async Task Run(Invocation call, ServerSettings server)
    {
        foreach (var (option, port) in server.Ports)
            CheckPort(option, new IPEndPoint(server.Bind, port));
        await using var app = await Start(server, call.Printer.IsJson);
        call.Printer.Note(
            $"{Listening} Dashboard: {server.UrlOf(server.HttpPort)}/smr, "
            + (server.EtcdPort is { } etcd ? $"etcd: {server.UrlOf(etcd)}, " : "")
            + (server.KafkaPort is { } kafka ? $"Kafka: {server.Host}:{kafka}, " : "")
            + $"peers: {server.AddressOf($"{server.Host}:{server.PeerPort}")}");

        var requested = call.Variable(StopWithInput) is null ? Task.Delay(Timeout.Infinite, call.Cancellation) : call.ReadLine();
        var shutdown = CoordinatedShutdown.Get(app.Services.GetRequiredService<ActorSystem>());
        await Task.WhenAny(requested, Task.Delay(Timeout.Infinite, app.Lifetime.ApplicationStopping));

        // Akka.NET's handler of SIGTERM ends the actor system before the command learns of the signal.
        var wasRequested = requested.IsCompleted || shutdown.ShutdownReason is CoordinatedShutdown.ClrExitReason;
        await app.StopAsync(CancellationToken.None);
        if (!wasRequested)
            throw new CommandException(ExitCode.Unavailable, "The actor system has terminated. The log gives the cause.");
    }

    private static async Task<WebApplication> Start(ServerSettings server, bool logsJson)
    {
        try
        {
            var app = ServerHost.Build(server, logsJson);
            await app.StartAsync();
            return app;
        }
        catch (Exception failure) when (failure is not (CommandException or OutOfMemoryException))
        {
            var cause = CauseOf(failure);
            throw new CommandException(
                cause is ConfigurationException or ArgumentException ? ExitCode.Usage : ExitCode.Refused,
                $"The server cannot start. {cause.Message}");
        }
    }

    private static Exception CauseOf(Exception failure) =>
        failure is AggregateException or TargetInvocationException && failure.InnerException is { } inner ? CauseOf(inner) : failure;

    // This precedes the replicas' start, so that a node with a wrong port stores nothing.
    private static void CheckPort(string option, IPEndPoint endpoint)
    {
        try
        {
            using var listener = new TcpListener(endpoint);
            listener.Start();
        }
        catch (SocketException refused)
        {
            throw new CommandException(ExitCode.Refused, $"Cannot listen on {endpoint}: {refused.Message}. Change {option} or --bind.");
        }
    }
}
