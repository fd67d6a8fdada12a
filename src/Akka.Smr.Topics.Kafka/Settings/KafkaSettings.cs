using Akka.Configuration;
using Akka.Shared.Listeners;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;
using Akka.Smr.Topics.Model;

namespace Akka.Smr.Topics.Kafka.Settings;

/// <summary>The settings of one listener. The reference configuration describes them.</summary>
internal sealed class KafkaSettings : IListenerSettings
{
    public const string Path = "akka.smr.topics.kafka";

    /// <summary>Reads the settings from a root configuration. Throws a <see cref="ConfigurationException"/> that names the key.</summary>
    public KafkaSettings(Config config)
    {
        var reader = Section.Read(config);
        (Group, Hostname, Port) = (reader.Text("group"), reader.Text("hostname"), reader.Count("port"));
        (AllowsUnauthenticated, CreatesTopics) = (reader.Switch("allow-unauthenticated"), reader.Switch("auto-create-topics"));
        (Tls, Users) = (TlsSettings.Read(reader.Section("tls")), reader.TextsByKey("users"));
        (MaxMessageBytes, MaxRequestBytes) = (reader.Bytes("max-message-bytes"), reader.Bytes("max-request-bytes"));
        (MaxBufferedBytes, MaxConnections) = (reader.Bytes("max-buffered-bytes"), reader.Count("max-connections"));
        MaxTransactionTimeout = reader.Time("max-transaction-timeout");
        if (Group.Length == 0 && TopicsSettings.Create(config).Groups is [var only])
            Group = only;
        var address = reader.Text("advertised-address");
        if (Uri.TryCreate($"kafka://{address}", UriKind.Absolute, out var url) && url is { Port: > 0, PathAndQuery: "/", UserInfo: "" })
            Advertised = url;

        var errors = new ValidationErrors(Path);
        errors.Require(Group.Length > 0, "group", Group, "it must name a group, unless akka.smr.topics.groups has exactly one");
        errors.Between("port", Port, 0, ushort.MaxValue);
        errors.Require(address.Length == 0 || Advertised is not null, "advertised-address", address, "it must have the form host:port");
        errors.Between("max-request-bytes", MaxRequestBytes, 64 << 10, 512 << 20);
        errors.Between("max-message-bytes", MaxMessageBytes, 1 << 10, MaxRequestBytes);
        errors.Between("max-buffered-bytes", MaxBufferedBytes, MaxRequestBytes, 1 << 30);
        errors.Between("max-connections", MaxConnections, 1, 1_000_000);
        errors.Between(
            "max-transaction-timeout", MaxTransactionTimeout, TimeSpan.FromSeconds(1), TimeSpan.FromMilliseconds(Limits.MaxTransactionMs));
        foreach (var (name, password) in Users)
            errors.Require(!string.IsNullOrEmpty(password), $"users.{name}", "", "a user needs a password");
        Tls.Check(errors);
        errors.Throw();
    }

    public static PackageSection Section { get; } =
        new(Path, ConfigurationFactory.FromResource<KafkaSettings>("Akka.Smr.Topics.Kafka.reference.conf"));

    public string SectionPath => Path;

    public string Group { get; }

    public string Hostname { get; }

    public int Port { get; }

    public Uri? Advertised { get; }

    public bool AllowsUnauthenticated { get; }

    public TlsSettings Tls { get; }

    public IReadOnlyDictionary<string, string> Users { get; }

    public bool CreatesTopics { get; }

    public int MaxMessageBytes { get; }

    public int MaxRequestBytes { get; }

    public int MaxBufferedBytes { get; }

    public int MaxConnections { get; }

    public TimeSpan MaxTransactionTimeout { get; }
}
