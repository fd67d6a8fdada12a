using System.Net;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Shared.Listeners;
using Akka.Smr.Coordination.Etcd;
using Akka.Smr.Coordination.Etcd.Server;
using Akka.Smr.Hosting;
using Akka.Smr.Hosting.Dashboard.Access;
using Akka.Smr.Ledger.Hosting;
using Akka.Smr.Persistence.Hosting;
using Akka.Smr.Topics.Hosting;
using Akka.Smr.Topics.Kafka;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Metrics;

namespace Akka.Smr.Cli.Server;

/// <summary>Assembles a server from the packages that an application would use.</summary>
internal static class ServerHost
{
    // OpenTelemetry drops all series of an instrument after its first 2,000. These gauges have one for each topic and consumer group.
    private const int TopicSeries = 50_000;

    public static WebApplication Build(ServerSettings server, bool logsJson)
    {
        var config = ServerConfig.Of(server);
        SharedAuthorities.Check(server, config);
        ProxyCheck.Run(server, config);
        var (peers, web) = server.Tls is { } tls ? (Load(tls), Load(tls with { ClientAuthorities = "" })) : (null, null);

        // The empty builder reads no appsettings.json or ASPNETCORE_ variable, which could open further ports.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        AddLogging(builder.Logging, logsJson);
        builder.WebHost.UseKestrelCore()
            .ConfigureKestrel(kestrel => kestrel.Listen(server.Bind, server.HttpPort, listener => web?.Secure(listener)));
        builder.Services.AddSingleton<IHostLifetime, NoSignalHostLifetime>().AddRouting().AddHealthChecks();
        builder.Services.AddOpenTelemetry().WithMetrics(static metrics => AddMetrics(metrics).AddPrometheusExporter());
        builder.Services.AddAkka(ServerSettings.SystemName, akka =>
        {
            akka.ConfigureLoggers(static loggers => loggers.ClearLoggers().AddLoggerFactory()).WithSocketTransport();
            AddServices(akka, server);
            akka.AddHocon(config, HoconAddMode.Prepend);
        });

        var app = builder.Build();
        web?.Warn = Warn;
        if ((server.Token ?? server.ReadOnlyToken) is "")
        {
            Warn($"{(server.Token is null ? "SMR_READ_ONLY_TOKEN" : "The token in --token, --token-file or SMR_TOKEN")} is empty, so no "
                + "client can administer this node. Set a token of at least 16 characters, or remove the option or variable.");
        }

        if (SharedAuthorities.Warning(server, config) is { } warning)
            Warn(warning);

        // Unlike the listener's certificates, these include the authorities that its clients trust.
        peers?.PublishExpiry(app.Services, "http");
        MapRoutes(app, server);
        return app;

        void Warn(string line) => app.Logger.Log(LogLevel.Warning, default, line, null, static (text, _) => text);
    }

    /// <summary>Selects the instruments that a server exports.</summary>
    public static MeterProviderBuilder AddMetrics(MeterProviderBuilder metrics) => metrics
        .AddSmrInstrumentation()
        .AddMeter("System.Runtime")
        .AddView("smr.topics.consumer.*", new MetricStreamConfiguration { CardinalityLimit = TopicSeries })
        .AddView("smr.topics.size", new MetricStreamConfiguration { CardinalityLimit = TopicSeries });

    private static void AddServices(AkkaConfigurationBuilder akka, ServerSettings server)
    {
        akka.WithSmrLease(store => store.DataFolder = server.DataFolder);
        if (server.LedgerPolicy is not null)
            akka.WithLedger(ServerSettings.LedgerName, ledger => ledger.Group.DataFolder = server.DataFolder);
        foreach (var name in server.Journals)
            akka.WithReplicatedJournal(name, journal => (journal.DataFolder, journal.IsDefault) = (server.DataFolder, false));
        if (server.EtcdPort is not null)
            akka.StartActors(static (system, _) => { EtcdServer.Get(system); });
        if (server.KafkaPort is not null)
            akka.WithReplicatedTopics(topics => topics.DataFolder = server.DataFolder).WithKafkaListener();
    }

    private static void MapRoutes(WebApplication app, ServerSettings server)
    {
        app.MapHealthChecks("/healthz/live", new() { Predicate = static check => check.Tags.Contains("live") });
        app.MapHealthChecks("/healthz/ready", new() { Predicate = static check => check.Tags.Contains("ready") });
        app.MapSmrPrimaryProbe();
        if (server.IsLedgerPublic)
            app.MapLedger("/ledger", ServerSettings.LedgerName).AllowAnonymous();
        app.MapGet("/", static () => Results.Redirect("smr"));

        // The metrics name the groups, topics and consumer groups, so they need the same token as the status.
        var metrics = AccessFilter.MapGuardedGroup(app, "", AccessLevel.Status, "MapSmr").MapPrometheusScrapingEndpoint();
        IEndpointConventionBuilder[] guarded = [metrics, app.MapSmr()];
        if ((server.Token ?? server.ReadOnlyToken) is not null)
        {
            foreach (var routes in guarded)
                routes.RequireBearerToken(server.Token).AllowReadOnlyToken(server.ReadOnlyToken);
            return;
        }

        foreach (var routes in guarded)
            routes.AllowAnonymousFullAccess();

        // A web page can reach a loopback port by letting its own host name resolve to that address.
        app.Use((http, next) => server.AllowsUnauthenticated || IsOwnName(http.Request.Host.Host, server)
            ? next(http)
            : Results.Text($"Without a token, use {server.UrlOf(server.HttpPort)}.", statusCode: 421).ExecuteAsync(http));
    }

    private static bool IsOwnName(string host, ServerSettings server) =>
        host == "localhost" || host.Equals(server.Host, StringComparison.OrdinalIgnoreCase) || IPAddress.TryParse(host, out _);

    private static void AddLogging(ILoggingBuilder logging, bool isJson)
    {
        const string Time = "yyyy-MM-ddTHH:mm:ss.fffZ";

        // The command reports a failed start itself, and a failed probe is the prober's to report.
        logging.AddFilter("Microsoft", LogLevel.Warning).AddFilter("Microsoft.Extensions", LogLevel.Critical)
            .AddFilter("Akka", LogLevel.Debug);
        if (isJson)
            logging.AddJsonConsole(static format => (format.TimestampFormat, format.UseUtcTimestamp) = (Time, true));
        else
            logging.AddSimpleConsole(static log => (log.TimestampFormat, log.UseUtcTimestamp, log.SingleLine) = (Time + " ", true, true));
    }

    private static Certificates Load(TlsSettings tls)
    {
        try
        {
            return new Certificates(tls);
        }
        catch (ConfigurationException invalid)
        {
            throw new CommandException(
                ExitCode.Usage,
                $"--tls must name a folder with the PEM files tls.crt, tls.key and ca.crt. {invalid.InnerException?.Message}");
        }
    }
}
