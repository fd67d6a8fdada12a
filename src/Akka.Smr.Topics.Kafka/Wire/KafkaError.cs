namespace Akka.Smr.Topics.Kafka.Wire;

/// <summary>The error codes that the listener itself reports. Those of the state machine and of batches have Kafka's numbers too.</summary>
internal enum KafkaError : short
{
    None = 0,
    UnknownTopicOrPartition = 3,
    LeaderNotAvailable = 5,
    NotLeaderOrFollower = 6,
    RequestTimedOut = 7,
    MessageTooLarge = 10,
    NotCoordinator = 16,
    InvalidTopic = 17,
    InvalidRequiredAcks = 21,
    UnsupportedSaslMechanism = 33,
    IllegalSaslState = 34,
    UnsupportedVersion = 35,
    InvalidReplicationFactor = 38,
    InvalidReplicaAssignment = 39,
    InvalidConfig = 40,
    NotController = 41,
    InvalidRequest = 42,
    PolicyViolation = 44,
    TransactionalIdAuthorizationFailed = 53,
    SaslAuthenticationFailed = 58,
    FetchSessionIdNotFound = 70,
    ElectionNotNeeded = 84,
    UnknownTopicId = 100,
}
