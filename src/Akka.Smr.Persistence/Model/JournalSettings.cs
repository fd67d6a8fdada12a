using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;
using Akka.Smr.Persistence.Serialization;

namespace Akka.Smr.Persistence.Model;

/// <summary>The settings of <c>akka.smr.persistence</c> on one node.</summary>
internal sealed record JournalSettings
{
    public const string Path = "akka.smr.persistence";

    /// <summary>The embedded reference configuration, with the serializer bindings and the defaults of the embedded journal.</summary>
    public static Config Reference { get; } = ConfigurationFactory.FromResource<JournalSettings>("Akka.Smr.Persistence.reference.conf")
        .WithFallback(JournalSerializer.Bindings)
        .WithFallback(LogPersistence.DefaultConfig);

    public static PackageSection Section => new(Path, Reference);

    public required IReadOnlyList<string> Journals { get; init; }

    public required int MaxWriteBytes { get; init; }

    public required int PageEvents { get; init; }

    public required TimeSpan RefreshInterval { get; init; }

    public required IReadOnlyList<string> TrustedSnapshots { get; init; }

    /// <summary>Reads the settings from a root configuration. Throws a <see cref="ConfigurationException"/> that names the key.</summary>
    public static JournalSettings Create(Config config)
    {
        var section = Section.Read(config);
        var settings = new JournalSettings
        {
            Journals = [.. section.Texts("journals")],
            MaxWriteBytes = section.Bytes("max-write-bytes"),
            PageEvents = section.Count("page-events"),
            RefreshInterval = section.Time("refresh-interval"),
            TrustedSnapshots = [.. section.Texts("trusted-snapshots")],
        };
        foreach (var name in settings.Journals)
            GroupSettingsValidator.CheckName(name);
        var errors = new ValidationErrors(Path);
        errors.Between("max-write-bytes", settings.MaxWriteBytes, Limits.MessageBytes, 1 << 30);
        errors.Between("page-events", settings.PageEvents, 1, 10_000);
        errors.Between("refresh-interval", settings.RefreshInterval, TimeSpan.Zero, TimeSpan.FromMinutes(1));
        errors.Throw();
        return settings;
    }
}
