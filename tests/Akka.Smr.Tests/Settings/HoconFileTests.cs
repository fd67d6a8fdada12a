using Akka.Configuration;
using Akka.Event;
using Akka.Smr.Model.Settings;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>Tests how <see cref="SmrConfig"/> reads HOCON as people write it.</summary>
public sealed class HoconFileTests
{
    private static readonly Dictionary<string, string> Variables = new()
    {
        ["NAME"] = "shop",
        ["EMPTY"] = "",
        ["ODD"] = "\"\"\"a\\b} #${c}\nd = e",
    };

    [Theory]
    [InlineData("a = ${NAME}", "a = shop")]
    [InlineData("s { a = ${?NAME}, b = 2 }", "s { a = shop, b = 2 }")]
    [InlineData("NAME = own\na = ${NAME}", "NAME = own\na = own")]
    [InlineData("a = ${?NAME}\nNAME = own", "a = own\nNAME = own")]
    [InlineData("NAME = ${NAME}", "NAME = shop")]
    [InlineData("NAME = own\nNAME = ${?NAME}", "NAME = own")]
    [InlineData("a = 1\na = ${?UNSET}\nb = ${?UNSET}, c = ${?b}", "a = 1")]
    [InlineData("a = \"/x/\"${EMPTY}\"y/\"${?UNSET}${NAME}", "a = \"/x/y/shop\"")]
    [InlineData("a = [ ${?UNSET}, ${NAME}, ${?UNSET} ]\nb = [\n${?UNSET}\n]", "a = [shop]\nb = []")]
    [InlineData("a { x = ${NAME} }\nb = ${a}\nc = ${b.x}", "a.x = shop\nb.x = shop\nc = shop")]
    [InlineData("a = [1]\nb = ${a} [2]", "a = [1]\nb = [1, 2]")]
    [InlineData("# comment\ra {\r  b = 1 // more\r  c = 2\r}\r", "a { b = 1, c = 2 }")]
    [InlineData("a { b = 1 }, c = [x\n, y] #", "a.b = 1\nc = [x, y]")]
    [InlineData("{\n  \"a\": { \"b\": [{ \"c\": 1 }, { \"c\": 2 }] }\n}", "a.b = [{ c = 1 }, { c = 2 }]")]
    [InlineData("a\n{\n  b =\n    \"\"\"}\"\"\"\n  c = \n}", "a { b = \"}\", c = \n}")]
    [InlineData("smr { zone = a }\nakka.smr = ${smr}", "smr.zone = a\nakka.smr.zone = a")]
    public void Text_is_read_without_a_warning(string text, string expected) =>
        Assert.Equal(ConfigurationFactory.ParseString(expected).ToString(), Parse(text).ToString());

    [Fact]
    public void Variable_is_never_read_as_syntax() => Assert.Equal(Variables["ODD"], Parse("a = ${ODD}").GetString("a"));

    [Fact]
    public void Public_method_reads_the_environment_of_the_process() =>
        Assert.Equal(Environment.GetEnvironmentVariable("PATH")!.Trim(), SmrConfig.Parse("a = ${PATH}").GetString("a"));

    [Theory]
    [InlineData("a {\n  b = 1\n}\n}\nc = 2", 4, "closes no section")]
    [InlineData("a {\r  b = 1\r}\r}\rc = 2", 4, "closes no section")]
    [InlineData("a {\n  b {\n  }}\n  c = 2\n}", 3, "puts line 4 into the wrong section")]
    [InlineData("a {\n  b {\n    x = 1\n  c = 2\n}", 2, "line 4 would be part of it")]
    [InlineData("{\n  a {\n    x = 1\n  c = 2\n}", 2, "line 4 would be part of it")]
    [InlineData("akka.remote {\nx = 1\nakka.smr.zone = a", 1, "line 3 would be part of it")]
    [InlineData("akka {\n  akka.smr.zone = a\n}", 2, "akka.smr is inside akka")]
    [InlineData("x = 1\na = [1, 2\nb = 3", 2, "list is not closed")]
    [InlineData("a { b = [1 }", 1, "list is not closed")]
    [InlineData("x = 1\na = \"secret\nb = \"2\"\nc = 3", 2, "string is not closed")]
    [InlineData("x = 1\na = \"\"\"secret\nb = 2", 2, "string is not closed")]
    [InlineData("a =\nb = 2", 1, "runs into the next setting")]
    [InlineData("a =\nb { c = 2 }", 1, "runs into the next setting")]
    [InlineData("a = secret b = 2", 1, "runs into the next setting")]
    [InlineData("x = 1\na = s3://secret", 2, "Put a URL or a time in double quotes")]
    [InlineData("a {\n  shop secret\n}\nb = 2", 2, "key has no value")]
    [InlineData("a { };\nb = 2", 1, "key has no value")]
    [InlineData("x = 1\na = secret@home", 2, "@ is not allowed")]
    [InlineData("x = 1\na = \"C:\\data\"", 2, "backslash")]
    [InlineData("a = [1]\na += 2", 2, "+= is not supported")]
    [InlineData("x = 1\ninclude file(\"other.conf\")", 2, "cannot include")]
    [InlineData("a\0 \0=\0 \01\0", 1, "UTF-8")]
    [InlineData("x = 1\na = ${UNSET}", 2, "UNSET is neither a setting")]
    [InlineData("a.x = 1\nb = ${a}\nc = ${b.y}", 3, "has no such setting")]
    [InlineData("a = ${NAME:-other}", 1, "must be ${NAME} or ${?NAME}")]
    [InlineData("a = ${b}\nb = ${a}", 1, "depends on itself")]
    [InlineData("a = [1]\na = ${a} [2]", 2, "depends on itself")]
    [InlineData("a {\n  b = ${a}\n}", 2, "depends on itself")]
    [InlineData("a.b = 1\na.b = [${a.b}]\na = [2]", 2, "depends on itself")]
    [InlineData("a.x = 1\nb = ${a} { y = 2 }", 2, "cannot be merged")]
    [InlineData("akka.smr.coordination.etcd.users {\n  shop = ${?UNSET}\n}", 2, "would need no password")]
    [InlineData("akka.smr.topics.kafka.users.shop = ${?UNSET}", 1, "would need no password")]
    public void Fault_that_would_drop_or_misplace_settings_is_refused_with_its_line(string text, int line, string words)
    {
        var message = Assert.Throws<FormatException>(() => Parse(text)).Message;

        Assert.StartsWith($"Line {line} ", message);
        Assert.Contains(words, message);
        Assert.DoesNotContain("secret", message);
    }

    [Fact]
    public void Akka_drops_a_substituted_section_that_is_extended() =>
        Assert.False(ConfigurationFactory.ParseString("a.x = 1\nb = ${a} { y = 2 }").HasPath("b.x"));

    [Fact]
    public void Optional_user_is_omitted_if_another_user_remains() => Assert.Equal(
        ["shop"],
        Parse("akka.smr.topics.kafka.users { shop = ${NAME}, audit = ${?UNSET} }")
            .GetValue("akka.smr.topics.kafka.users").GetObject().Items.Keys);

    [Theory]
    [InlineData("a {\n  b = 1\n  }\n}\n# c = 2", 4)]
    [InlineData("x = 1\na {\n  b = 1", 2)]
    [InlineData("a.b = 1\nEOF", 2)]
    [InlineData("a.b = 1\n]\nc = 2", 2)]
    [InlineData("a.b = 1\nc = [1, 2", 2)]
    [InlineData("a.b = \"1", 1)]
    [InlineData("a.b = 1\nc = \"${NAME}\"", 2)]
    [InlineData("a.b = 1\nc = \u201Cx\u201D", 2)]
    [InlineData("a.b = 1\nsmr.backup.directory = x", 2)]
    public void Harmless_fault_causes_a_warning_with_its_line(string text, int line)
    {
        var config = Parse(text);

        Assert.Equal(1, config.GetInt("a.b"));
        Assert.StartsWith($"Line {line} ", Assert.Single(SettingsWarnings.Attached(config)));
    }

    [Theory]
    [InlineData("akka.smr.coordination.etcd.users.root", "\"${NAME}\"", "${NAME}")]
    [InlineData("akka.smr.backup.directory", "'/backups'", "'/backups'")]
    [InlineData("akka.persistence.log.folder", "\u201C/data\u201D", "\u201C/data\u201D")]
    public void Wrong_quotes_in_a_setting_of_the_plugin_are_refused_unless_they_are_meant(string key, string written, string meant)
    {
        Assert.StartsWith("Line 2 ", Assert.Throws<FormatException>(() => Parse($"a.b = 1\n{key} = {written}")).Message);
        Assert.Equal(meant, Parse($"{key} = \"\"\"{meant}\"\"\"").GetString(key));
    }

    [Theory]
    [InlineData("smr.backup { directory = smr }", "akka.smr")]
    [InlineData("backup { directory = backup }", "akka.smr.backup")]
    [InlineData("akka { backup.directory = x }", "akka.smr.backup")]
    [InlineData("coordination.etcd.users.shop = x", "akka.smr.coordination")]
    [InlineData("Akka.smr.zone = x", "akka")]
    [InlineData("loglevel = DEBUG", "akka.loglevel")]
    public void Missing_prefix_is_refused_if_no_application_reads_the_text(string text, string intended) => Assert.EndsWith(
        $"Write {intended} instead.", Assert.Throws<FormatException>(() => Parse(text, hasOtherReaders: false)).Message);

    [Theory]
    [InlineData("shop.port = 1")]
    [InlineData("zone = a\nakka.smr.zone = ${zone}")]
    [InlineData("dispatchers.own.type = Dispatcher\nakka.remote.use-dispatcher = dispatchers.own")]
    [InlineData("akka { coordination.lease.heartbeat-timeout = 1 s, persistence.log.x = 1 }")]
    public void Section_that_may_be_in_use_is_accepted(string text) =>
        Assert.Empty(SettingsWarnings.Attached(Parse(text, hasOtherReaders: false)));

    [Fact]
    public void Files_of_the_repository_are_read_as_Akka_reads_them()
    {
        var files = Directory.GetFiles(Repository.PathOf("hocon"), "*.conf")
            .Concat(Directory.GetDirectories(Repository.PathOf("src")).SelectMany(static folder => Directory.GetFiles(folder, "*.conf")))
            .Append(Repository.PathOf("src/Akka.Smr.Templates/content/smr/SmrApp/app.conf"));
        Assert.All(
            files.Select(File.ReadAllText),
            static text => Assert.Equal(ConfigurationFactory.ParseString(text).ToString(), Parse(text).ToString()));
    }

    private static Config Parse(string text, bool hasOtherReaders = true) =>
        SmrConfig.Parse(text, Variables.GetValueOrDefault, hasOtherReaders);
}

/// <summary>Tests that a node logs the warnings about the texts of its configuration.</summary>
public sealed class HoconFileWarningTests() : ActorSystemTest(SmrConfig.Parse("a = 1 }").WithFallback(SmrConfig.Parse("b {")))
{
    [Fact]
    public void Warnings_of_all_merged_texts_are_logged_when_the_plugin_starts()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));

        Smr.Get(Sys);

        var warnings = $"{ExpectMsg<Warning>().Message}{ExpectMsg<Warning>().Message}";
        Assert.Contains("closes no section", warnings);
        Assert.Contains("is not closed", warnings);
    }
}
