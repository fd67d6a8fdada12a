using Akka.Actor;
using Akka.Configuration;
using Akka.Smr.Model.Settings;
using Akka.Smr.Node.Validation;
using Xunit;

namespace Akka.Smr.Tests.Settings;

/// <summary>
/// Tests that an invalid setting is refused at startup with its key and the valid values, and that boundary values are accepted.
/// </summary>
[Trait("Category", "Slow")]
public class ValidationTests() : ActorSystemTest(Basis)
{
    private const string Basis = """
        akka.loglevel = WARNING
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        akka.remote.retry-gate-closed-for = 500 ms
        akka.persistence.journal { plugin = akka.persistence.journal.inmem, inmem.replay-filter.mode = fail }
        akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.inmem
        akka.smr.group.allow-volatile-journal = on
        """;

    // A key, an invalid value and a valid value.
    public static TheoryData<string, string, string> Ranges => new()
    {
        { "bootstrap-expect", "8", "0" },
        { "leader-zone-delay", "999 ms", "1 s" },
        { "leader-zone-pause", "31 d", "0 s" },
        { "lease.duration", "299 ms", "300 ms" },
        { "lease.duration", "60001 ms", "60 s" },
        { "request-timeout", "9 ms", "501 ms" },
        { "request-timeout", "11 m", "3 m" },
        { "retry-interval", "4 s", "3999 ms" },
        { "retry-interval", "0 s", "1 ms" },
        { "max-inflight-batches", "0", "1" },
        { "max-inflight-batches", "17", "16" },
        { "max-batch-requests", "0", "1" },
        { "max-batch-bytes", "1023", "1 KiB" },
        { "max-pending-requests", "0", "1" },
        { "max-pending-bytes", "1000", "1 MiB" },
        { "max-command-bytes", "255", "256" },
        { "sessions.max-sessions", "0", "1" },
        { "sessions.window-commands", "0", "1" },
        { "sessions.window-commands", "65537", "65536" },
        { "sessions.max-reply-bytes", "65535", "64 KiB" },
        { "sessions.max-reply-bytes", "1025 MiB", "1 GiB" },
        { "sessions.expire-after", "0 s", "10 ms" },
        { "sessions.expire-after", "31 d", "30 d" },
        { "sessions.max-expired-names", "99999", "100000" },
        { "sessions.max-name-bytes", "15", "16" },
        { "idempotency-key-retention", "0 s", "10 ms" },
        { "raft.heartbeat-interval", "9 ms", "10 ms" },
        { "raft.election-timeout-min", "299 ms", "300 ms" },
        { "raft.election-timeout-max", "1 s", "1150 ms" },
        { "raft.election-timeout-max", "1149 ms", "1150 ms" },
        { "raft.max-append-hold", "101 ms", "100 ms" },
        { "raft.spare-follower-delay", "101 ms", "100 ms" },
        { "raft.priority-delay", "61 s", "0 s" },
        { "raft.leadership-transfer-timeout", "1 ms", "10 ms" },
        { "raft.snapshot-transfer-timeout", "500 ms", "1 s" },
        { "raft.read-timeout", "0 s", "10 ms" },
        { "raft.max-append-entries", "0", "1" },
        { "raft.max-append-bytes", "1023", "1024" },
        { "raft.max-inflight-entries", "0", "1" },
        { "raft.max-inflight-bytes", "65535", "64 KiB" },
        { "raft.max-inflight-appends", "0", "1" },
        { "raft.max-record-entries", "0", "1" },
        { "raft.max-record-bytes", "65 MiB", "64 MiB" },
        { "raft.max-uncommitted-entries", "0", "1" },
        { "raft.max-uncommitted-bytes", "257 MiB", "256 MiB" },
        { "raft.max-log-bytes", "1023 KiB", "64 MiB" },
        { "raft.snapshot-after-bytes", "257 MiB", "256 MiB" },
        { "raft.snapshot-after-entries", "0", "1" },
        { "raft.trailing-entries", "-1", "0" },
        { "raft.trailing-bytes", "65 GiB", "1" },
        { "raft.max-applying-entries", "0", "1" },
        { "raft.max-pending-reads", "0", "1" },
        { "raft.max-held-messages", "31", "32" },
        { "raft.max-witnesses", "7", "6" },
        { "snapshot-chunk-bytes", "100", "1 KiB" },
        { "snapshot-window-chunks", "65", "64" },
        { "snapshot-retry-interval", "0 s", "10 ms" },
        { "snapshot-after-records", "99", "100" },
        { "past-entries", "-1", "0" },
        { "scrub-interval", "999 ms", "off" },
        { "scrub-rate", "63 KiB", "64 KiB" },
        { "replay-records", "-1", "1" },
        { "replay-records", "10001", "10000" },
        { "trim-records", "1001", "1000" },
        { "stuck-handler-report-after", "100 ms", "500 ms" },
        { "stuck-handler-timeout", "1 s", "5 s" },
        { "journal-stall-timeout", "0 s", "10 ms" },
        { "journal-write-timeout", "1 s", "1001 ms" },
        { "journal-restart-interval", "0 s", "10 ms" },
        { "fault-hint-jitter", "1001 ms", "0 s" },
        { "digest-interval-entries", "99", "0" },
        { "introduction-interval", "61 s", "60 s" },
        { "encounter-interval", "61 m", "1 s" },
        { "rollback-checkpoint-bytes", "2047 MiB", "0" },
        { "rollback-log-bytes", "1 KiB", "64 KiB" },
        { "compute-threads", "65", "64" },
        { "compute-bytes", "1023", "1 KiB" },
    };

    // A size key and its largest value that fits in a frame of 128,000 bytes.
    public static TheoryData<string, int> Frames => new()
    {
        { "max-batch-bytes", 128_000 - 4096 - (1024 * 24) },
        { "raft.max-append-bytes", 128_000 - 4096 - (256 * 64) },
        { "snapshot-chunk-bytes", 128_000 - 4096 },
        { "max-command-bytes", 128_000 - 4096 - 64 - 64 - 256 },
    };

    private ExtendedActorSystem System => (ExtendedActorSystem)Sys;

    private string OwnMember => $"n1={System.Provider.DefaultAddress}";

    [Theory]
    [MemberData(nameof(Ranges))]
    public void Out_of_range_value_is_refused_with_its_key(string key, string wrong, string right)
    {
        Refused(key, $"{key} = {wrong}");
        Check($"{key} = {right}");
    }

    [Theory]
    [Hazard(51)]
    [MemberData(nameof(Frames))]
    public void Size_that_exceeds_the_remoting_frame_is_refused(string key, int largest)
    {
        var error = Refused(key, $"{key} = {largest + 1}");
        Assert.Contains("akka.remote.dot-netty.tcp.maximum-frame-size", error);
        Assert.Contains($"{largest}", error);
        Check($"{key} = {largest}");
    }

    [Fact]
    [Hazard(51)]
    public void Default_max_command_bytes_is_derived_from_the_frame_size() =>
        Assert.Equal(128_000 - 4096 - 64 - 64 - 256, Complete("").MaxCommandBytes);

    [Fact]
    public void Raft_command_limit_includes_the_session_overhead() =>
        Assert.Equal(1000 + 64 + 256, Complete("max-command-bytes = 1000").Raft.MaxCommandBytes);

    [Theory]
    [InlineData("request-timeout", "soon", "a duration")]
    [InlineData("max-batch-bytes", "64 pounds", "a size in bytes")]
    [InlineData("max-batch-bytes", "3 GiB", "a size below 2 GiB")]
    [InlineData("trim-records", "many", "a whole number")]
    [InlineData("allow-volatile-journal", "perhaps", "a switch")]
    [InlineData("read", "eventual", "linearizable, lease, local")]
    [InlineData("bootstrap", "old", "new, join")]
    [InlineData("members", "[\"n1\"]", "not a member")]
    [InlineData("members", "[{ name = n1, address = \"akka.tcp://s@h:1\" }]", "each member must be a single string")]
    [InlineData("members", "n1", "not a member")]
    [InlineData("members", "{ n1 = h }", "a list of strings")]
    public void Malformed_value_is_refused_with_its_key(string key, string value, string right)
    {
        var error = Refused(key, $"{key} = {value}");
        Assert.Contains(right, error);
    }

    [Theory]
    [InlineData("akka.smr.groups.g.election-timout-min = 1 s", "akka.smr.groups.g.election-timout-min")]
    [InlineData("akka.smr.groups.g.raft.tick = 1 s", "akka.smr.groups.g.raft.tick")]
    [InlineData("akka.smr.group.raft.tick = 1 s", "akka.smr.group.raft.tick")]
    [InlineData("akka.smr.nodename = x", "akka.smr.nodename")]
    [InlineData("akka.smr.groups.g = 5", "akka.smr.groups.g")]
    public void Unknown_key_is_refused(string config, string key)
    {
        Assert.StartsWith(key, Assert.Throws<ConfigurationException>(() => SmrSettings.Create(config)).Message);
        Assert.StartsWith(key, Assert.Throws<ConfigurationException>(() => GroupSettings.Create("g", config)).Message);
    }

    [Fact]
    public void Key_of_an_earlier_release_is_refused_with_the_remedy()
    {
        var error = Assert.Throws<ConfigurationException>(() => SmrSettings.Create("akka.smr.legacy-defaults = on"));

        Assert.StartsWith("akka.smr.legacy-defaults is not a known setting. Delete it.", error.Message, StringComparison.Ordinal);
        Assert.Contains("Before you upgrade", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("-a")]
    [InlineData("a/b")]
    [InlineData("a b")]
    [InlineData("ä")]
    [InlineData("a2345678901234567890123456789012345678901234567890123456789012345")]
    public void Invalid_group_name_is_refused(string name) =>
        Assert.Contains(
            "is not a valid group name", Assert.Throws<ConfigurationException>(() => GroupSettings.Create(name, Config.Empty)).Message);

    [Theory]
    [InlineData("membres", "The closest valid key is members.")]
    [InlineData("request-timout", "The closest valid key is request-timeout.")]
    [InlineData("nodes", "The valid keys are: allow-local-snapshot-store, ")]
    public void Misspelled_key_gets_a_suggestion(string key, string advice) =>
        Assert.Contains(
            advice, Assert.Throws<ConfigurationException>(() => GroupSettings.Create("g", $"akka.smr.groups.g.{key} = 1")).Message);

    [Fact]
    public void Group_name_may_contain_dots() =>
        Assert.Equal(7, GroupSettings.Create("a.b-1_c", "akka.smr.groups.\"a.b-1_c\".trim-records = 7").TrimRecords);

    [Theory]
    [InlineData("akka.smr.node-name = \"a|b\"", "node-name")]
    [InlineData("akka.smr.hand-over-timeout = 61 s", "hand-over-timeout")]
    [InlineData("akka.smr.stop-snapshot-timeout = 11 m", "stop-snapshot-timeout")]
    [InlineData("akka.smr.form-cluster-after = 2 h", "form-cluster-after")]
    [InlineData("akka.smr.auto-start = perhaps", "auto-start")]
    public void Node_level_keys_are_validated(string config, string key) =>
        Assert.Contains(
            $"akka.smr.{key}", Assert.Throws<ConfigurationException>(() => SmrSettingsValidator.Check(SmrSettings.Create(config))).Message);

    [Fact]
    public void All_validation_errors_are_reported_together()
    {
        var error = Refused("trim-records", "trim-records = 0, max-inflight-batches = 0");
        Assert.Contains("max-inflight-batches", error);
    }

    [Theory]
    [InlineData("use-dispatcher", "use-dispatcher = nowhere")]
    [InlineData("members", "members = []")]
    [InlineData("journal-plugin-id", "journal-plugin-id = nowhere")]
    [InlineData("snapshot-plugin-id", "snapshot-plugin-id = nowhere")]
    [InlineData("allow-volatile-journal", "allow-volatile-journal = off")]
    [InlineData("members", "members = [\"n2=akka.tcp://s@h:1\"]")]
    [InlineData("members", "members = [\"n1=akka.tcp://s@h:1\"]")]
    [InlineData("members", "members = [\"OWN\", \"n1=akka.tcp://s@h:1\"]")]
    [InlineData("members", "members = [\"OWN\", \"n2=akka.tcp://s@h:1\", \"n3=akka.tcp://s@h:1\"]")]
    [InlineData("members", "members = [\"OWN\", \"n2=akka.ssl.tcp://s@h:1\"]")]
    [InlineData("members", "members = [\"OWN\", \"n2=akka.tcp://s\"]")]
    [InlineData("members", "members = [\"OWN\", \"n|2=akka.tcp://s@h:1\"]")]
    [InlineData("members", "members = [\"OWN witness\"]")]
    [InlineData(
        "members", "members = [\"OWN\", \"n2=akka.tcp://s@h:1 witness\", \"n3=akka.tcp://s@h:2 witness\", \"n4=akka.tcp://s@h:3\"]")]
    [InlineData("members", "raft.max-witnesses = 0, members = [\"OWN\", \"n2=akka.tcp://s@h:1 witness\"]")]
    [InlineData("bootstrap-expect", "bootstrap-expect = 3")]
    [InlineData("bootstrap-expect", "members = [], bootstrap-expect = 3")]
    public void Settings_that_cannot_bootstrap_a_group_are_refused(string key, string section) =>
        Refused(key, section.Replace("OWN", OwnMember, StringComparison.Ordinal));

    [Fact]
    public void More_than_seven_members_are_refused()
    {
        var members = string.Join(", ", Enumerable.Range(2, 7).Select(i => $"\"n{i}=akka.tcp://s@h:{i}\""));
        Assert.Contains("at most 7", Refused("members", $"members = [\"{OwnMember}\", {members}]"));
    }

    [Fact]
    public void Node_listed_as_localhost_gets_an_error_about_the_different_spellings() => Assert.Contains(
        "Akka.NET treats these as different nodes",
        Refused("members", $"members = \"{OwnMember.Replace("127.0.0.1", "localhost", StringComparison.Ordinal)}\""));

    [Fact]
    public void Joining_node_needs_no_member_list() => Check("members = [], bootstrap = join");

    [Fact]
    public void A_node_takes_its_name_from_the_list_or_from_its_address()
    {
        Assert.Equal("n1", Complete("").NodeName);
        Assert.Equal($"127.0.0.1:{System.Provider.DefaultAddress.Port}", Complete("members = []").NodeName);
        var named = GroupSettings.Create("g", "akka.smr.node-name = n7");
        Assert.Equal("n7", NodeSettingsResolver.Complete(System, named, hostsReplica: true).NodeName);
    }

    [Fact]
    [Hazard(53)]
    public void Retry_gate_longer_than_the_election_timeout_causes_a_warning()
    {
        var settings = Complete("");
        Assert.Empty(ActorSystemValidator.Warnings("akka.remote.retry-gate-closed-for = 1 s", settings, usesRemoting: true));
        Assert.Contains(
            "retry-gate-closed-for",
            Assert.Single(ActorSystemValidator.Warnings("akka.remote.retry-gate-closed-for = 5 s", settings, usesRemoting: true)));
        Assert.Empty(ActorSystemValidator.Warnings("akka.remote.retry-gate-closed-for = 5 s", settings, usesRemoting: false));
    }

    [Fact]
    [Hazard(53)]
    public void Passive_connections_cause_a_warning()
    {
        var settings = Complete("");
        Assert.Empty(ActorSystemValidator.Warnings("akka.remote.use-passive-connections = off", settings, usesRemoting: true));
        Assert.Contains(
            "use-passive-connections",
            Assert.Single(ActorSystemValidator.Warnings("akka.remote.use-passive-connections = on", settings, usesRemoting: true)));
        Assert.Empty(ActorSystemValidator.Warnings("akka.remote.use-passive-connections = on", settings, usesRemoting: false));
    }

    [Fact]
    public void Remoting_on_the_thread_pool_causes_a_warning()
    {
        const string remoting = "akka.remote { use-dispatcher = akka.remote.of-its-own, of-its-own ";
        var settings = Complete("");
        Assert.Contains(
            "akka.remote.of-its-own",
            Assert.Single(ActorSystemValidator.Warnings(remoting + "{ executor = default-executor } }", settings, usesRemoting: true)));
        Assert.Empty(ActorSystemValidator.Warnings(remoting + "{ executor = default-executor } }", settings, usesRemoting: false));
        Assert.Empty(ActorSystemValidator.Warnings(remoting + "{ type = ForkJoinDispatcher } }", settings, usesRemoting: true));
        Assert.Empty(ActorSystemValidator.Warnings(remoting + "{ executor = fork-join-executor } }", settings, usesRemoting: true));
    }

    [Theory]
    [Hazard(53)]
    [InlineData("akka.remote.transport-failure-detector.acceptable-heartbeat-pause", "120 s", "30 s")]
    [InlineData("akka.remote.quarantine-after-silence", "2 d", "30 d")]
    public void Unsuitable_heartbeat_pause_or_quarantine_after_silence_causes_a_warning(string key, string wrong, string right)
    {
        var settings = Complete("");
        Assert.Contains(key, Assert.Single(ActorSystemValidator.Warnings($"{key} = {wrong}", settings, usesRemoting: true)));
        Assert.Empty(ActorSystemValidator.Warnings($"{key} = {wrong}", settings, usesRemoting: false));
        Assert.Empty(ActorSystemValidator.Warnings($"{key} = {right}", settings, usesRemoting: true));
    }

    [Fact]
    public void Quarantine_after_silence_causes_a_warning_in_a_cluster_too() => Assert.Single(
        ActorSystemValidator.Warnings(
            "akka.remote.quarantine-after-silence = 2 d\nakka.actor.provider = cluster", Complete(""), usesRemoting: true));

    [Fact]
    public void Unsuitable_timeouts_and_replay_size_cause_warnings()
    {
        var settings = Complete("");
        Assert.Contains(
            "ask-timeout", Assert.Single(ActorSystemValidator.Warnings("akka.actor.ask-timeout = 4 s", settings, usesRemoting: true)));
        Assert.Empty(ActorSystemValidator.Warnings("akka.actor.ask-timeout = 5 s", settings, usesRemoting: true));

        Assert.Contains(
            "request-timeout", Assert.Single(
                ActorSystemValidator.Warnings("", settings with { RequestTimeout = TimeSpan.FromSeconds(2) }, usesRemoting: true)));
        var shortExpiry = settings with { Sessions = settings.Sessions with { ExpireAfter = TimeSpan.FromSeconds(39) } };
        Assert.Contains("expire-after", Assert.Single(ActorSystemValidator.Warnings("", shortExpiry, usesRemoting: true)));

        Assert.Contains(
            "Set it to 256.", Assert.Single(ActorSystemValidator.Warnings("", settings with { ReplayRecords = 257 }, usesRemoting: true)));
        Assert.Empty(ActorSystemValidator.Warnings("", settings with { ReplayRecords = 256 }, usesRemoting: true));
    }

    private static Config InGroup(string section) => ConfigurationFactory.ParseString($"akka.smr.groups.g {{ {section} }}");

    private GroupSettings Complete(string section)
    {
        var members = section.Contains("members", StringComparison.Ordinal) ? "" : $"members = [\"{OwnMember}\"]\n";
        var node = section.Contains("OWN", StringComparison.Ordinal) ? "n1" : "";
        return NodeSettingsResolver.Complete(
            System,
            GroupSettings.Create("g", InGroup(members + section).WithFallback(Sys.Settings.Config)) with { NodeName = node },
            hostsReplica: true);
    }

    private void Check(string section)
    {
        var settings = Complete(section);
        GroupSettingsValidator.Check(settings);
        ActorSystemValidator.Check(System, settings, hostsReplica: true);
    }

    private string Refused(string key, string section)
    {
        var error = Assert.Throws<ConfigurationException>(() => Check(section)).Message;
        Assert.Contains($"akka.smr.groups.g.{key}", error);
        return error;
    }
}
