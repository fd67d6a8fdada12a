using Akka.Configuration;
using Akka.Shared.Listeners;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;

namespace Akka.Smr.Coordination.Etcd.Settings;

/// <summary>The settings of <c>akka.smr.coordination.etcd</c> on one node.</summary>
internal sealed record EtcdSettings : IListenerSettings
{
    public const string Path = "akka.smr.coordination.etcd";

    /// <summary>The embedded reference configuration.</summary>
    public static Config Reference { get; } = ConfigurationFactory.FromResource<EtcdSettings>("Akka.Smr.Coordination.Etcd.reference.conf");

    public static PackageSection Section => new(Path, Reference);

    public string SectionPath => Path;

    public required string Hostname { get; init; }

    public bool AllowsUnauthenticated { get; init; }

    public required int Port { get; init; }

    public required TlsSettings Tls { get; init; }

    /// <summary>The passwords, by user name.</summary>
    public required IReadOnlyDictionary<string, string> Users { get; init; }

    public required TimeSpan TokenTimeToLive { get; init; }

    public required int MaxRequestBytes { get; init; }

    public required long MaxReplyMemory { get; init; }

    public required int MaxOperations { get; init; }

    public required int MaxConnections { get; init; }

    public required int MaxWatches { get; init; }

    public required TimeSpan ProgressInterval { get; init; }

    /// <summary>
    /// Reads the settings from a root configuration, with the reference as fallback. Throws a <see cref="ConfigurationException"/> that
    /// names the invalid key.
    /// </summary>
    public static EtcdSettings Create(Config config)
    {
        var reader = Section.Read(config);
        var settings = new EtcdSettings
        {
            Hostname = reader.Text("hostname"),
            AllowsUnauthenticated = reader.Switch("allow-unauthenticated"),
            Port = reader.Count("port"),
            Tls = TlsSettings.Read(reader.Section("tls")),
            Users = reader.TextsByKey("users"),
            TokenTimeToLive = reader.Time("token-time-to-live"),
            MaxRequestBytes = reader.Bytes("max-request-bytes"),
            MaxReplyMemory = reader.LongBytes("max-reply-memory", Math.Max(1 << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 32)),
            MaxOperations = reader.Count("max-operations"),
            MaxConnections = reader.Count("max-connections"),
            MaxWatches = reader.Count("max-watches"),
            ProgressInterval = reader.Time("progress-interval"),
        };
        settings.Check();
        return settings;
    }

    private void Check()
    {
        var errors = new ValidationErrors(Path);
        errors.Between("port", Port, 0, ushort.MaxValue);
        errors.Between("token-time-to-live", TokenTimeToLive, TimeSpan.FromSeconds(1), TimeSpan.FromDays(1));
        errors.Between("max-request-bytes", MaxRequestBytes, 1024, 512 * 1024 * 1024);
        errors.Between("max-reply-memory", MaxReplyMemory, 1 << 20, 1L << 40);
        errors.Between("max-operations", MaxOperations, 1, 100_000);
        errors.Between("max-connections", MaxConnections, 1, 1_000_000);
        errors.Between("max-watches", MaxWatches, 1, 1_000_000);
        errors.Between("progress-interval", ProgressInterval, TimeSpan.FromMilliseconds(100), TimeSpan.FromDays(1));
        foreach (var (name, _) in Users.Where(static user => string.IsNullOrEmpty(user.Value)))
            errors.Require(false, $"users.{name}", "", "a user needs a password");
        Tls.Check(errors);
        errors.Throw();
    }
}
