using Akka.Configuration;
using Akka.Persistence.Log;
using Akka.Smr.Extensibility;
using Akka.Smr.Model.Settings;
using Akka.Smr.Topics.Serialization;

namespace Akka.Smr.Topics.Model;

/// <summary>The settings of <c>akka.smr.topics</c> on one node.</summary>
internal sealed record TopicsSettings(
    IReadOnlyList<string> Groups, int SendBufferBytes, TimeSpan DeliveryTimeout, TimeSpan SessionTimeout, TimeSpan CommitTimeout)
{
    public const string Path = "akka.smr.topics";

    /// <summary>The embedded reference configuration, with the serializer bindings and the defaults of the embedded journal.</summary>
    public static Config Reference { get; } = ConfigurationFactory.FromResource<TopicsSettings>("Akka.Smr.Topics.reference.conf")
        .WithFallback(TopicsSerializer.Bindings)
        .WithFallback(LogPersistence.DefaultConfig);

    public static PackageSection Section => new(Path, Reference);

    /// <summary>Reads the settings from a root configuration. Throws a <see cref="ConfigurationException"/> that names the key.</summary>
    public static TopicsSettings Create(Config config)
    {
        var section = Section.Read(config);
        var settings = new TopicsSettings(
            [.. section.Texts("groups")], section.Bytes("send-buffer-bytes"), section.Time("delivery-timeout"),
            section.Time("session-timeout"), section.Time("commit-timeout"));
        foreach (var name in settings.Groups)
            GroupSettingsValidator.CheckName(name);
        var errors = new ValidationErrors(Path);
        errors.Between("send-buffer-bytes", settings.SendBufferBytes, Limits.MessageBytes, 1 << 30);
        errors.Between("delivery-timeout", settings.DeliveryTimeout, TimeSpan.Zero, TimeSpan.FromHours(1));
        errors.Between(
            "session-timeout", settings.SessionTimeout, TimeSpan.FromMilliseconds(Limits.MinSessionMs),
            TimeSpan.FromMilliseconds(Limits.MaxSessionMs));
        errors.Between("commit-timeout", settings.CommitTimeout, TimeSpan.Zero, TimeSpan.FromHours(1));
        errors.Throw();
        return settings;
    }
}
