using Akka.Actor;
using Akka.Configuration;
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
    public void A_switch_ignores_case_and_names_its_key_when_it_is_invalid()
    {
        using var valid = ActorSystem.Create("typed", "akka.persistence.log.check-at-start = False");
        using var invalid = ActorSystem.Create("typed", "akka.persistence.log.check-at-start = maybe");

        Assert.NotNull(LogFolders.Of(valid));
        var error = Assert.Throws<ConfigurationException>(() => LogFolders.Of(invalid));
        Assert.Equal("akka.persistence.log.check-at-start = \"maybe\" must be on or off.", error.Message);
    }
}
