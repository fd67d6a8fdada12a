using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Log.Folders;
using Akka.Persistence.Log.Storage;
using Xunit;

namespace Akka.Persistence.Log.Tests;

/// <summary>The plugin's own keys are read in the forms in which people type them.</summary>
public sealed class TypedSettingsTests
{
    [Fact]
    public void A_leading_tilde_in_the_folder_is_the_home_directory()
    {
        using var system = ActorSystem.Create("typed", "akka.persistence.log.folder = \"~/data\"");
        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);

        Assert.Equal(Path.Join(home, "data"), LogFolders.PathOf(system, Config.Empty));
    }

    [Fact]
    public async Task An_unknown_key_gets_a_warning()
    {
        using var system = ActorSystem.Create(
            "typed",
            ConfigurationFactory.ParseString("akka.persistence.log { folder = data, foldr = x }")
                .WithFallback(LogPersistence.DefaultConfig));
        using var inbox = Inbox.Create(system);
        system.EventStream.Subscribe(inbox.Receiver, typeof(Warning));

        LogFolders.PathOf(system, Config.Empty);
        system.Log.Warning("end");

        Assert.Contains("akka.persistence.log.foldr is not a known setting", await Next(), StringComparison.Ordinal);
        Assert.Equal("end", await Next());

        async Task<string?> Next() => ((Warning)await inbox.ReceiveAsync(TimeSpan.FromMinutes(1))).Message.ToString();
    }

    [Fact]
    public void The_error_for_a_corrupt_journal_forbids_an_old_copy_for_a_group_member() => Assert.Contains(
        "never start it from an old copy", Database.CorruptionError("events.db", "a page is missing").Message, StringComparison.Ordinal);

    [Fact]
    public void Defaults_in_code_match_the_reference_configuration()
    {
        Assert.Equal(JournalOptions.Default, JournalOptions.Of(LogPersistence.DefaultConfig));
        Assert.Equal(JournalOptions.Default, JournalOptions.Of(Config.Empty));
    }

    [Fact]
    public void Journal_settings_are_read()
    {
        Assert.Equal(JournalFormat.Sqlite, JournalOptions.Of("akka.persistence.log.format = SQLite").Format);
        Assert.Equal(
            new JournalOptions { Migrates = true, SegmentBytes = 65_536, IsChecked = false },
            JournalOptions.Of("akka.persistence.log { migrate = on, segment-size = 64 KiB, check-at-start = off }"));
    }

    [Theory]
    [InlineData("format = files", "format = \"files\" must be segments or sqlite")]
    [InlineData("segment-size = 4095", "must be a size from 4 KiB to 256 MiB")]
    [InlineData("segment-size = 257 MiB", "must be a size from 4 KiB to 256 MiB")]
    [InlineData("format = sqlite, migrate = on", "Remove one of the two settings")]
    public void Invalid_journal_setting_is_refused(string setting, string message) => Assert.Contains(
        message,
        Assert.Throws<ConfigurationException>(() => JournalOptions.Of($"akka.persistence.log {{ {setting} }}")).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_switch_ignores_case_and_names_its_key_when_it_is_invalid()
    {
        using var valid = ActorSystem.Create("typed", "akka.persistence.log.check-at-start = False");
        using var invalid = ActorSystem.Create("typed", "akka.persistence.log.check-at-start = maybe");

        Assert.NotNull(LogFolders.Of(valid));
        var error = Assert.Throws<ConfigurationException>(() => LogFolders.Of(invalid));
        Assert.Equal("akka.persistence.log.check-at-start = \"maybe\" must be on or off.", error.Message);
    }
}
